services:
  python:
    working_dir: /app
    environment: {PYTHONPATH: "/kit:/deps", PYTHONUNBUFFERED: "1"}
    volumes: [".:/kit:ro", "${APP:?}:/app:ro", "${DEPS:?}:/deps:ro"]
    restart: unless-stopped
  api:
    extends: python
    command: python3 api.py
    healthcheck: {test: [CMD, /kit/get, 127.0.0.1, /health], interval: 10s, start_period: 30s, start_interval: 1s}
  redis:
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
    volumes: [data:/data]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 10s, start_period: 30s, start_interval: 1s}
  client:
    command: sleep infinity
    volumes: [".:/kit:ro", "./test:/opt/antithesis/test/v1/main:ro"]
    labels: {com.antithesis.exclude_from_faults: "kill,pause"}
