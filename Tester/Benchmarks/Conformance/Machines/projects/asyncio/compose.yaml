services:
  web: {image: lab, command: python3 -u /app/server.py, volumes: ["./app:/app:ro"]}
  client:
    image: lab
    command: sleep 100000
    volumes: ["./test:/opt/antithesis/test/v1/t:ro"]
    labels: {com.antithesis.exclude_from_faults: all}
