#!/usr/bin/env bash
# Merges the files that shard.sh wrote to SWEEP_RESULTS into junit.xml and eddy.sarif. Succeeds only if every shard passed.
set -euo pipefail

findings=("$SWEEP_RESULTS"/*.jsonl)
[ -e "${findings[0]}" ] || { echo "There are no findings files in $SWEEP_RESULTS. Read the logs of the shards."; exit 255; }

# Each findings file lists the seeds of the whole sweep, so `eddy summary` notices a missing shard.
eddy summary "${findings[@]}" --junit "$SWEEP_RESULTS/junit.xml" --sarif "$SWEEP_RESULTS/eddy.sarif"

# A shard can also fail after its last seed, which its findings file does not record.
for file in "${findings[@]}"; do
  [ -e "${file%.jsonl}.passed" ] || { echo "The shard that wrote $file did not pass. Read its log."; exit 255; }
done
