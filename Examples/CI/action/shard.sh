#!/usr/bin/env bash
# Imports the project's images and runs one shard of a sweep. Exits with Eddy's exit code, and writes to the results:
#   findings/N.jsonl   the findings of shard N
#   findings/N.passed  only if Eddy exited with code 0
#   store/             the HTML reports and logs, and each run's data files as node-data.tar
set -euo pipefail
# shellcheck source=Examples/CI/action/common.sh
source "$(dirname "$0")/common.sh"

[[ $EDDY_INPUT_SHARD =~ ^([0-9]+)/[0-9]+$ ]] ||
  fail "The input \"shard\" is \"$EDDY_INPUT_SHARD\". Write 2/8 for the second of eight shards."
number=${BASH_REMATCH[1]}
split_arguments "$EDDY_INPUT_ARGUMENTS"

results=$(realpath --canonicalize-missing -- "$EDDY_INPUT_RESULTS")
mkdir -p "$results/findings"
# Eddy would resume from an old findings file, and skip its seeds.
rm -f "$results/findings/$number".{jsonl,passed}
cd -- "$EDDY_INPUT_WORKING_DIRECTORY"

project=()
while read -r file; do [ -z "$file" ] || project+=(-f "$file"); done <<<"$EDDY_INPUT_COMPOSE_FILES"
while read -r file; do [ -z "$file" ] || project+=(--env-file "$file"); done <<<"$EDDY_INPUT_ENV_FILES"

seeds=$EDDY_INPUT_SEEDS
if [ -e "$EDDY_INPUT_REGRESSION_SEEDS" ]; then
  seeds=$EDDY_INPUT_REGRESSION_SEEDS${seeds:+,$seeds}
elif [ -n "$EDDY_INPUT_REGRESSION_SEEDS" ]; then
  echo "note: no regression seeds, because $EDDY_INPUT_REGRESSION_SEEDS does not exist."
fi

# These flags decide which services run, and so which images they need.
selectors='-f|--(file|env-file|profile|without-service|suite|run|test|until)'
selection=()
previous=
for word in "${arguments[@]}"; do
  if [[ $previous =~ ^($selectors)$ ]]; then
    selection+=("$previous" "$word")
  elif [[ $word =~ ^($selectors)= ]]; then
    selection+=("${word%%=*}" "${word#*=}")
  fi
  previous=$word
done
eddy image sync "${project[@]}" "${selection[@]}"

code=0
eddy simulate "${project[@]}" ${seeds:+--seeds "$seeds"} --part "$EDDY_INPUT_SHARD" \
  --findings "$results/findings/$number.jsonl" --store "$results/store" "${arguments[@]}" || code=$?
if [ -d "$results/store" ]; then
  # An artifact would contain another copy of the run for each link.
  find "$results/store" -maxdepth 2 \( -name latest -o -name .latest-page \) -type l -delete
  # actions/upload-artifact rejects names such as 12:00.sql, and drops hidden files, empty directories and permissions.
  while IFS= read -r -d '' data; do
    tar --create --sparse --force-local --file "$data.tar" --directory "${data%/*}" node-data ||
      echo "warning: $data.tar is incomplete."
    { chmod -R u+rwX "$data" && rm -rf "$data"; } || echo "warning: cannot remove $data."
  done < <(find "$results/store" -mindepth 3 -name node-data -type d -prune -print0)
fi
[ "$code" -ne 0 ] || touch "$results/findings/$number.passed"
exit "$code"
