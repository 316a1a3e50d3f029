services:
  web: {image: lab, command: node /app/server.js, volumes: ["a:/data", "./app:/app:ro"]}
  client:
    image: lab
    command: sleep 100000
    volumes: ["./test:/opt/antithesis/test/v1/t:ro"]
    labels: {com.antithesis.exclude_from_faults: all}
volumes: {a: {}}
