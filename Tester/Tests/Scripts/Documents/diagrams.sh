#!/bin/sh
# Draws the Lamport diagrams of README.md and docs/explanation/challenges.md, with the `eddy` on PATH.
#
# Each diagram shows a short simulated run of the built-in nodes. The page describes what each diagram shows, so read the
# page again whenever an image changes.
set -eu

images=$(cd "$(dirname "$0")/../../../../docs/images" && pwd)
store=$(mktemp -d)
trap 'rm -rf "$store"' EXIT

# run WORKLOAD NODES FLAG...
run() {
  workload=$1 nodes=$2
  shift 2
  eddy simulate --quiet --store "$store" -w "$workload" --node-count "$nodes" "$@" >"$store/output" 2>&1 || {
    cat "$store/output" >&2
    exit 1
  }
}

# draw NAME FLAG... draws the latest run.
draw() {
  name=$1
  shift
  # Each node logs this line after its start, which says nothing about the algorithm.
  [ ! -f "$store/latest/logs.jsonl" ] || sed -i '/has caught up/d' "$store/latest/logs.jsonl"
  eddy diagram "$store/latest" --output "$images/challenge-$name.svg" "$@"
}

run echo 1 --seed 1 --rate 10 --time-limit 1 --operations 5
draw echo

run unique-ids 3 --seed 1 --rate 10 --time-limit 1 --operations 5 --fault 'partition n0,n1|n2 0..1'
draw unique-ids --to 1

run broadcast 1 --seed 3 --rate 10 --time-limit 1 --operations 5
draw broadcast-3a --to 1

run broadcast 3 --seed 1 --rate 0.2 --time-limit 6 --latency 100 --operations 3
draw broadcast-3b --from 5.3

run broadcast 3 --seed 2 --rate 3 --time-limit 3 --latency 100 --operations 2 --fault 'partition n0,n1|n2 0..0.6'
draw broadcast-3c --to 1.15

run broadcast 4 --seed 1 --rate 8 --time-limit 4 --latency 100 -- --window 400
draw broadcast-3d --from 2.2 --to 2.84

run broadcast 3 --seed 1 --rate 6 --time-limit 6 --latency 100 -- --window 1550
draw broadcast-3e --from 2.4 --to 3.22

run g-counter 2 --seed 1 --rate 5 --time-limit 2 --latency 20 --operations 6
draw g-counter --from 0.2 --to 2

run kafka 1 --seed 2 --rate 10 --time-limit 2 --latency 10 --operations 3 --key-count 1
draw kafka-5a --to 1

run kafka 2 --seed 2 --rate 10 --time-limit 2 --latency 10 --operations 2 --key-count 1
draw kafka-5b --to 1

run kafka 2 --seed 39 --rate 100 --time-limit 1 --latency 5 --concurrency 2n --operations 5 --key-count 1
draw kafka-5c --from 0.0201 --to 0.068

run txn-rw-register 1 --seed 2 --rate 5 --time-limit 2 --operations 5 --key-count 1 --max-txn-length 2
draw txn-6a

run txn-rw-register 2 --seed 2 --rate 5 --time-limit 2 --latency 50 --operations 5 --key-count 1 --max-txn-length 2
draw txn-6b --to 1

run txn-rw-register 2 --seed 1 --rate 5 --time-limit 3 --latency 50 --operations 5 --key-count 1 --max-txn-length 2 \
  --fault 'partition n0|n1 0.1..0.65'
draw txn-6c --from 0.05 --to 1.05

run g-set 3 --seed 2 --rate 5 --time-limit 2 --latency 20 --operations 3
draw g-set --to 0.45

run pn-counter 2 --seed 1 --rate 5 --time-limit 2 --latency 20 --operations 4
draw pn-counter --from 0.15 --to 2.2

run lin-kv 3 --seed 1 --rate 10 --time-limit 3 --latency 10 --concurrency 2n
draw lin-kv --from 0.95 --to 1.23

run txn-list-append 3 --seed 1 --rate 5 --time-limit 3 --latency 10 --key-count 1 --max-txn-length 2
draw txn-list-append --from 1.1 --to 1.16

# The failure in README.md. Its exit code is 1.
eddy simulate --quiet --store "$store" -w broadcast --bin "$images/../../Examples/BuggyNodes/flood.py" --node-count 3 \
  --latency 100 --operations 1 --time-limit 2 --rate 3 --fault 'partition n0|n1,n2 0..2' --seed 3 >"$store/output" 2>&1 ||
  [ $? -eq 1 ]
eddy diagram "$store/latest" --output "$images/lost-value.svg"
