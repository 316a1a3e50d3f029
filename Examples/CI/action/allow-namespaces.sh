#!/usr/bin/env bash
# Lifts the AppArmor restriction of user namespaces that Ubuntu has had since 24.04, until the next reboot.
# A failure is only a warning, because eddy may have an AppArmor profile. `eddy doctor` finds out.
set -euo pipefail

setting=kernel.apparmor_restrict_unprivileged_userns
[ "$(sysctl -n "$setting" 2>/dev/null)" = 1 ] || exit 0
sudo=()
[ "$(id -u)" -eq 0 ] || sudo=(sudo --non-interactive)
"${sudo[@]}" sysctl -w "$setting=0" || echo "::warning::Could not set $setting to 0."
