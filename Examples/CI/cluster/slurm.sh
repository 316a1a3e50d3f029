#!/usr/bin/env bash
# Runs a sweep as a Slurm job array, waits for the job that merges the shards, and exits with that job's exit code.
# In your project's directory, run:
#
#   eddy image sync
#   cluster/slurm.sh 1..400 ~/eddy-results
#
# Choose a partition or an account with SBATCH_PARTITION and SBATCH_ACCOUNT. The jobs continue if you stop this script.
#
# The jobs need no root, but x86-64 nodes that allow ptrace and user namespaces. `srun eddy doctor` checks a node.
# The nodes must share eddy, its image store, the project and the results. Do not change the project during a sweep.
set -euo pipefail

shards=4 cpus=2

[ $# -eq 2 ] || { echo "Usage: $0 SEEDS RESULTS" >&2; exit 254; }
results=$(realpath --canonicalize-missing -- "$2")
# A service that mounts the project would see the other shards' files, and a requeued shard could not resume.
[[ $results/ != "$(pwd -P)"/* ]] || { echo "$2 is inside the project. Choose a directory outside it." >&2; exit 254; }
mkdir -p "$results"

# Each sweep has a new directory, so that old findings cannot hide a missing shard.
SWEEP_RESULTS=$(mktemp --directory "$results/$(date +%Y%m%d-%H%M%S)-XXXX")
SWEEP_SCRIPTS=$(realpath -- "$(dirname -- "$0")")
export SWEEP_SEEDS=$1 SWEEP_RESULTS SWEEP_SCRIPTS

# Slurm requeues a task after a preemption or a node failure, but not after a failing seed.
array=$(
  sbatch --parsable --job-name=eddy-shard --array="1-$shards" --cpus-per-task="$cpus" --mem=4G --time=60 \
    --export=ALL --requeue --open-mode=append --output="$SWEEP_RESULTS/%a.log" \
    --wrap="exec \"\$SWEEP_SCRIPTS/shard.sh\" \$SLURM_ARRAY_TASK_ID/$shards $cpus"
)
# The name of the cluster can follow the job's ID.
array=${array%;*}
echo "Job array $array writes its logs and results to $SWEEP_RESULTS"

# With afterok, a failing shard would prevent the merge.
code=0
sbatch --wait --job-name=eddy-merge --dependency="afterany:$array" --mem=1G --time=10 \
  --export=ALL --output="$SWEEP_RESULTS/merge.log" "$SWEEP_SCRIPTS/merge.sh" || code=$?
# sbatch can exit with 0 if the job was canceled before it started.
cat "$SWEEP_RESULTS/merge.log" || exit 255
exit "$code"
