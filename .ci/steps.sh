# shellcheck shell=bash
# How .ci/run runs its steps. A step is a shell function.

# For each step, a line `STEP ELAPSED USER SYSTEM` with its times, and then a line `STEP RESULT`.
step_times=$(mktemp)

# steps STEP... runs steps one after another, and records their times.
steps() {
  local step
  for step; do
    [ "$(type -t "$step")" = function ] || { echo "There is no step $step in .ci/run." >&2; exit 2; }
    if [ -n "${skip_reasons[$step]-}" ]; then
      echo "== $step is skipped, because ${skip_reasons[$step]}"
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
  if [ -s "$step_times" ]; then
    print_times
    record_passed_steps
  fi
  rm -f "$step_times"
}
trap finish EXIT

# depends_on STEP PATH... says which files, besides the build and CI itself, can change the result of a step.
declare -A hashes=() skip_reasons=()
depends_on() {
  local files
  files=$(git -c core.quotePath=false ls-files --cached --others --exclude-standard -- \
    .ci ':!.ci/passed' Makefile make Package.swift "${@:2}" | LC_ALL=C sort -u |
    while IFS= read -r file; do [ ! -f "$file" ] || echo "$file"; done)
  hashes[$1]=$({ echo "$files"; git hash-object --stdin-paths <<<"$files"; } | git hash-object --stdin)
}

# Makes `steps` skip the steps that have passed with the same files. The record comes from the commit CI_BASE, so that a
# pull request cannot vouch for itself.
skip_unchanged_steps() {
  local step record
  record=$(git show "${CI_BASE:-HEAD}:.ci/passed" 2>/dev/null || true)
  for step in "${!hashes[@]}"; do
    if grep -qxF "$step ${hashes[$step]}" <<<"$record"; then skip_reasons[$step]="it has passed with the same files"; fi
  done
}

# Writes .build/passed: the committed record, updated only for the steps that have passed since.
record_passed_steps() {
  local step
  [ .build/passed -nt .ci/passed ] || cp .ci/passed .build/passed
  for step in "${!hashes[@]}"; do
    grep -qxF "$step passed" "$step_times" || continue
    sed -i "/^$step /d" .build/passed
    echo "$step ${hashes[$step]}" >>.build/passed
  done
  LC_ALL=C sort -o .build/passed .build/passed
  cmp -s .ci/passed .build/passed || echo "To record the steps that have passed, copy .build/passed to .ci/passed, and commit it."
}

# only_if_time_allows SECONDS STEP... makes `steps` skip steps that need so long, if they would end after `time_limit`.
time_limit=
unfinished=()
only_if_time_allows() {
  local step
  if [ -z "$time_limit" ] || ((SECONDS + $1 <= time_limit)); then return; fi
  for step in "${@:2}"; do
    [ -z "${skip_reasons[$step]-}" ] || continue
    skip_reasons[$step]="this machine would not finish it within $((time_limit / 60)) minutes"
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
