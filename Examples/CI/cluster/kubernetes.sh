#!/usr/bin/env bash
# Runs a sweep with the Jobs of kubernetes.yml in kubectl's current namespace. Succeeds only if every shard passed.
# Build and push the image of the Dockerfile, and run:
#
#   cluster/kubernetes.sh 1..400 registry.example.com/shop-eddy:COMMIT
#
# You need permission to create, get and patch Jobs, to list Pods, and to get Pods and their logs.
set -euo pipefail

[ $# -eq 2 ] || { echo "Usage: $0 SEEDS IMAGE" >&2; exit 254; }
# Each sweep has a new directory, so that old findings cannot hide a missing shard.
name=eddy-$(date +%Y%m%d-%H%M%S)-$RANDOM

# await JOB succeeds when the Job completes, and fails when it fails. `kubectl wait` takes only one of the two conditions.
await() {
  local conditions
  while conditions=$(kubectl get "job/$1" --output 'jsonpath={.status.conditions[?(@.status=="True")].type}'); do
    case " $conditions " in
      *" Complete "*) return 0 ;;
      *" Failed "*) return 1 ;;
    esac
    sleep 10
  done
  exit 255
}

sed "s|__NAME__|$name|; s|__SEEDS__|$1|; s|__IMAGE__|$2|" "$(dirname -- "$0")/kubernetes.yml" | kubectl create --filename -
echo "The Jobs write their results to the directory $name of the volume."

await "$name-shards" || echo "A shard failed. For the logs, run: kubectl logs --prefix --tail=-1 --selector job-name=$name-shards"
kubectl patch "job/$name-merge" --patch '{"spec":{"suspend":false}}'
code=0
await "$name-merge" || code=$?
kubectl logs "job/$name-merge"
exit "$code"
