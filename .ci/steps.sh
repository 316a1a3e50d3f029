# shellcheck shell=bash
# How .ci/run runs its steps. A step is a shell function.

# For each step, a line `STEP ELAPSED USER SYSTEM` with its times, and then a line `STEP RESULT`.
step_times=$(mktemp)

# steps STEP... runs steps one after another, and records their times.
steps() {
  local step
  for step; do
    [ "$(type -t "$step")" = function ] || { echo "There is no step $step in .ci/run." >&2; exit 2; }
    if [ -n "${is_skipped[$step]-}" ]; then
      echo "== $step is skipped, because this machine would not finish it within $((time_limit / 60)) minutes"
      echo "$step skipped" >>"$step_times"
      continue
    fi
    echo "== $step"
    TIMEFORMAT="$step %0R %0U %0S"
    # In a subshell, so that the times leave out a background job that ends meanwhile.
    (
      trap '[ $? -eq 0 ] || { echo "== $step FAILED"; echo "$step FAILED" >>"$step_times"; }' EXIT
      { time "$step" 2>&3 3>&-; } 3>&2 2>>"$step_times"
    )
    echo "$step passed" >>"$step_times"
  done
}

print_times() {
  awk -v elapsed="$SECONDS" '
    function row(step, result, real, cpu) { printf "| %-20s | %-7s | %9s | %5s |\n", step, result, real, cpu }
    BEGIN { print ""; row("step", "result", "elapsed s", "CPU s"); row("---", "---", "---:", "---:") }
    NF == 4 { reals[$1] = $2; cpus[$1] = $3 + $4; total += cpus[$1] }
    NF == 2 { row($1, $2, reals[$1], cpus[$1]) }
    END { row("total", "", elapsed, total) }' "$step_times"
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

finish() {
  if [ -n "$job" ]; then
    kill -- "-$job" 2>/dev/null || true
    if grep -q '^== .* FAILED$' .build/background.log; then cat .build/background.log; fi
  fi
  [ ! -s "$step_times" ] || print_times
  rm -f "$step_times"
}
trap finish EXIT

# only_if_time_allows SECONDS STEP... makes `steps` skip steps that need so long, if they would end after `time_limit`.
time_limit=
unfinished=()
declare -A is_skipped=()
only_if_time_allows() {
  local step
  if [ -z "$time_limit" ] || ((SECONDS + $1 <= time_limit)); then return; fi
  for step in "${@:2}"; do
    [ -z "${is_skipped[$step]-}" ] || continue
    is_skipped[$step]=1
    unfinished+=("$step")
  done
}

print_result() {
  if [ ${#unfinished[@]} -eq 0 ]; then
    echo "All steps passed."
  else
    echo "warning: the required steps passed, but there was no time for the others. Run: .ci/run ${unfinished[*]}"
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
