#!/usr/bin/env bash
# Builds Eddy in the action's checkout, and copies the programs to EDDY_DIRECTORY.
set -euo pipefail
# shellcheck source=Examples/CI/action/common.sh
source "$(dirname "$0")/common.sh"

command -v swift >/dev/null ||
  fail 'Building Eddy requires Swift 6.3 or newer. Install Swift in an earlier step, or set the input "binary".'
cd "$GITHUB_ACTION_PATH"
make build
install -m 755 .build/release/eddy .build/release/eddy-node "$EDDY_DIRECTORY"
