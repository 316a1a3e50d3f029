# shellcheck shell=bash

# on NODE COMMAND... sends a command, and follows redirections to other nodes.
on() { timeout 2 valkey-cli -e -c -h "$@"; }

# Waits until all nodes are up and agree about the slots.
await_cluster() {
  for _ in {1..30}; do
    valkey-cli --cluster check valkey1:6379 >/dev/null 2>&1 && is_ok valkey1 && is_ok valkey2 && is_ok valkey3 && return
    sleep 1
  done
  echo "The cluster is not ready after 30 s." >&2
  valkey-cli --cluster check valkey1:6379 >&2
  return 1
}

is_ok() { [[ $(on "$1" CLUSTER INFO) == *cluster_state:ok* ]]; }
