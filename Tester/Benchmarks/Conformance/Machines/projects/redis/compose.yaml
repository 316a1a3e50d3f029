services:
  a: {image: lab, command: redis-server --protected-mode no --dir /data --appendonly yes --repl-diskless-sync-delay 0, volumes: ["a:/data"]}
  b: {image: lab, command: redis-server --protected-mode no --dir /data --replicaof a 6379, volumes: ["b:/data"]}
  client:
    image: lab
    command: sleep 100000
    volumes: ["./test:/opt/antithesis/test/v1/t:ro"]
    labels: {com.antithesis.exclude_from_faults: all}
volumes: {a: {}, b: {}}
