#!/usr/bin/env bash
# Adds a directory for eddy to PATH. Copies the input "binary" there, or else computes the cache key of a build.
set -euo pipefail
# shellcheck source=Examples/CI/action/common.sh
source "$(dirname "$0")/common.sh"

# With an unknown command, the action would skip the test and succeed.
case $EDDY_INPUT_COMMAND in
  shard | merge | setup) ;;
  *) fail "The input \"command\" is \"$EDDY_INPUT_COMMAND\". Use shard, merge or setup." ;;
esac

directory=$RUNNER_TEMP/eddy-bin
mkdir -p "$directory"
echo "$directory" >>"$GITHUB_PATH"
echo "directory=$directory" >>"$GITHUB_OUTPUT"

if [ -n "$EDDY_INPUT_BINARY" ]; then
  binary=$EDDY_INPUT_BINARY
  [ -f "$binary" ] || binary=$(type -P -- "$binary") ||
    fail "The input \"binary\" is \"$EDDY_INPUT_BINARY\", which is neither a file nor a command on PATH."
  # A file from a downloaded artifact is not executable.
  [ "$binary" -ef "$directory/eddy" ] || install -m 755 -- "$binary" "$directory/eddy"
  node=$(dirname -- "$binary")/eddy-node
  [ ! -f "$node" ] || [ "$node" -ef "$directory/eddy-node" ] || install -m 755 -- "$node" "$directory/eddy-node"
else
  # The checkout of an action has no commit ID, and hashFiles() reads only the workspace. A build depends on the
  # runner's C library, so the key also covers the operating system.
  cd "$GITHUB_ACTION_PATH"
  digest=$(
    find Makefile make {.,Tester}/{Package.swift,Sources} Examples -name '.build*' -prune -o -type f -print0 |
      LC_ALL=C sort -z | xargs -0 sha256sum /etc/os-release | sha256sum
  )
  echo "key=eddy-$(uname -m)-${digest%% *}" >>"$GITHUB_OUTPUT"
fi
