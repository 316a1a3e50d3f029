#!/usr/bin/env bash
# Merges the files that shard.sh wrote to findings/ into junit.xml and eddy.sarif. Succeeds only if every shard passed.
set -euo pipefail
# shellcheck source=Examples/CI/action/common.sh
source "$(dirname "$0")/common.sh"

split_arguments "$EDDY_INPUT_ARGUMENTS"
results=$(realpath --canonicalize-missing -- "$EDDY_INPUT_RESULTS")
cd -- "$EDDY_INPUT_WORKING_DIRECTORY"

findings=("$results"/findings/*.jsonl)
[ -e "${findings[0]}" ] || fail "There are no findings files in $results/findings. Read the logs of the shards."

# Each findings file lists the seeds of the whole sweep, so `eddy summary` notices a missing shard.
code=0
summary=$(eddy summary "${findings[@]}" --junit "$results/junit.xml" --sarif "$results/eddy.sarif" "${arguments[@]}" 2>&1) ||
  code=$?

# A shard can also fail after its last seed, which its findings file does not record.
for file in "${findings[@]}"; do
  if [ ! -e "${file%.jsonl}.passed" ]; then
    summary+=$'\n'"Shard $(basename "$file" .jsonl) did not pass. Read the log of the shard."
    [ "$code" -ne 0 ] || code=255
  fi
done

echo "$summary"
# Indented lines are a code block in Markdown.
printf '### Eddy\n\n    %s\n' "${summary//$'\n'/$'\n'    }" >>"$GITHUB_STEP_SUMMARY"
exit "$code"
