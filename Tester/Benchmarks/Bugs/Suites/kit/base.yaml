x-startup: &startup {interval: 5m, start_period: 30s, start_interval: 500ms}
services:
  python:
    working_dir: /app
    environment: {PYTHONPATH: /kit}
    volumes: [".:/kit:ro"]
  api:
    extends: python
    command: /usr/bin/python3 -S api.py
    environment: {FIXED: "${FIXED:-0}"}
    healthcheck: {<<: *startup, test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/8000"]}
  tests:
    extends: python
    command: sleep infinity
    environment: {PYTEST_DISABLE_PLUGIN_AUTOLOAD: "1"}
    healthcheck: {<<: *startup, test: [CMD, "true"]}
  redis:
    command: redis-server --protected-mode no --hz 1 --dir /data --appendonly yes --appendfsync always
    volumes: ["redis-data:/data"]
    healthcheck: {<<: *startup, test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/6379"]}
