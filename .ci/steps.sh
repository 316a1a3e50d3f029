# shellcheck shell=bash
# How .ci/run runs its steps. A step is a shell function.

# steps STEP... runs steps one after another, and prints their times.
steps() {
  local step
  for step; do
    [ "$(type -t "$step")" = function ] || { echo "There is no step $step in .ci/run." >&2; exit 2; }
    echo "== $step"
    TIMEFORMAT="== $step took %0R s, with %0U + %0S s of CPU time"
    # In a subshell, so that the times leave out a background job that ends meanwhile.
    (
      trap '[ $? -eq 0 ] || echo "== $step FAILED"' EXIT
      time "$step"
    )
  done
}

# in_background STEP... starts steps, and finish_background waits for them and prints their output.
job=
in_background() {
  # A separate process group, so that a failure elsewhere can stop all of it.
  set -m
  (set +m; steps "$@") </dev/null >.build/background.log 2>&1 &
  job=$!
  set +m
}
finish_background() {
  local code=0
  wait "$job" || code=$?
  job=
  cat .build/background.log
  return "$code"
}
trap '[ -z "$job" ] || kill -- "-$job" 2>/dev/null || true' EXIT

# The base is CI_BASE, or else the commit at which this branch left the default branch. If HEAD is that commit, there is
# no base.
base=
find_base() {
  base=${CI_BASE:-$(git merge-base HEAD origin/HEAD 2>/dev/null || true)}
  [ -n "${CI_BASE-}" ] || [ "$base" != "$(git rev-parse HEAD)" ] || base=
}

# if_changed STEP PATH... skips a step if neither the paths nor the build differ from the base.
if_changed() {
  if [ -n "$base" ] && git diff --quiet "$base" -- .ci Makefile make Package.swift "${@:2}"; then
    echo "== $1 is skipped, because its files have not changed since $base"
  else
    steps "$1"
  fi
}

# lacks FILE PATTERN fails, and prints the matching lines, if there are any.
lacks() { [ -r "$1" ] && ! grep -E -- "$2" "$1"; }

# The steps start thousands of Python nodes, and Debian's Python starts several times as fast as a version manager's.
use_system_python() {
  mkdir -p .build/system-python
  ln -sf /usr/bin/python3 .build/system-python
  PATH=$PWD/.build/system-python:$PATH
}
