# shellcheck shell=bash
# Functions for the scripts of action.yml.

# fail MESSAGE reports a usage error, with the exit code that Eddy uses for usage errors.
fail() {
  echo "::error::$1"
  exit 254
}

# split_arguments TEXT sets the array `arguments`. xargs understands a shell's quotes, but expands and executes nothing.
split_arguments() {
  # shellcheck disable=SC2034 # The calling script reads the array.
  mapfile -d '' arguments < <(xargs --no-run-if-empty printf '%s\0' <<<"$1")
  wait $! || fail 'The input "arguments" has an unmatched quote. Close each quote on the line that opens it.'
}
