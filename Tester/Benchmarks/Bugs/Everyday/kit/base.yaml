services:
  python:
    environment: {PYTHONPATH: "/app:/kit", FIXED: "${FIXED:-0}"}
    volumes: [".:/kit:ro"]
  server:
    extends: python
    entrypoint: [python3, -S, -c, "import app, sys; getattr(app, sys.argv[1])()"]
    healthcheck: {test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/8000"], interval: 1s, retries: 30}
  client:
    extends: python
    command: sleep infinity
    volumes: ["./test:/opt/antithesis/test/v1/main:ro"]
    tmpfs: [/notes]
    labels: {com.antithesis.exclude_from_faults: "kill,pause"}
