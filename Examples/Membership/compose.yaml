# An etcd cluster that grows from three members to four, and then replaces a member that has lost its disk.
#
#   apt-get install etcd-server
#   eddy simulate Examples/Membership --run 'client: python3 /app/membership.py' --check lin-kv --time-limit 60 --verify
x-member: &member
  command: [sh, /app/member.sh]
  healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/2379"], interval: 1s, retries: 30}

services:
  etcd1: {<<: *member, volumes: [".:/app:ro", "config:/config:ro", "etcd1:/data"]}
  etcd2: {<<: *member, volumes: [".:/app:ro", "config:/config:ro", "etcd2:/data"]}
  etcd3: {<<: *member, volumes: [".:/app:ro", "config:/config:ro", "etcd3:/data"]}
  etcd4: {<<: *member, volumes: [".:/app:ro", "config:/config:ro", "etcd4:/data"], profiles: [spare]}
  client:
    command: [sleep, infinity]
    volumes: [".:/app:ro", "config:/config"]

volumes: {config: {}, etcd1: {}, etcd2: {}, etcd3: {}, etcd4: {}}
