# Runs the script that STACK names. Each script has the actions version, build, serve, ready and use.
services:
  server:
    working_dir: /data
    command: sh /app/${STACK}.sh serve
    volumes: [".:/app:ro", "data:/data"]
    healthcheck: {test: "sh /app/${STACK}.sh ready", interval: 2s, retries: 60}
  client:
    command: sleep infinity
    volumes: [".:/app:ro"]
    depends_on: {server: {condition: service_healthy}}
volumes:
  data:
