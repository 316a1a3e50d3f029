# Three primaries without replicas, so that no failover can lose a write. Each fsyncs its log before it replies.
x-primary: &primary
  command: >-
    valkey-server --cluster-enabled yes --cluster-node-timeout 2000 --appendonly yes --appendfsync always
    --dir /data --protected-mode no
  healthcheck: {test: valkey-cli -e ping, interval: 10s, start_period: 10s, start_interval: 1s}

services:
  valkey1:
    <<: *primary
    volumes: [data1:/data]
    networks: {default: {ipv4_address: 172.28.0.11}}
  valkey2:
    <<: *primary
    volumes: [data2:/data]
    networks: {default: {ipv4_address: 172.28.0.12}}
  valkey3:
    <<: *primary
    volumes: [data3:/data]
    networks: {default: {ipv4_address: 172.28.0.13}}
  client:
    command: sleep infinity
    labels: {com.antithesis.exclude_from_faults: all}

# The nodes know each other by IP address, so a new container must keep it.
networks:
  default:
    ipam: {config: [{subnet: 172.28.0.0/24}]}

volumes:
  data1:
  data2:
  data3:
