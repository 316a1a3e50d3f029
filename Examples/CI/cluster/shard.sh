#!/usr/bin/env bash
# shard.sh SHARD CPUS runs a shard, such as 2/4, of SWEEP_SEEDS for the Compose project in the working directory.
# Exits with Eddy's exit code, and writes to the directory SWEEP_RESULTS:
#   N.jsonl    the findings of shard N, from which a restarted shard resumes
#   N.passed   only if Eddy exited with code 0
#   report-N/  the HTML reports and the runs for `eddy replay`
set -euo pipefail

shard=$1 cpus=$2 number=${1%/*}
mkdir -p "$SWEEP_RESULTS"
rm -f "$SWEEP_RESULTS/$number.passed"
# The doctor's exit code 1 would look like a failing seed.
eddy doctor || exit 255
# Put your own flags here. Without --jobs, Eddy could use all CPUs of the node.
eddy simulate . --swarm --seeds "$SWEEP_SEEDS" --part "$shard" --jobs "$cpus" --quiet \
  --findings "$SWEEP_RESULTS/$number.jsonl" --store "$SWEEP_RESULTS/report-$number"
touch "$SWEEP_RESULTS/$number.passed"
