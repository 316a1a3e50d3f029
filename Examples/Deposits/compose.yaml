# Find the bug with: eddy simulate --suite 'api: python3 -m unittest'
x-python: &python
  working_dir: /app
  volumes: [".:/app:ro"]
  healthcheck:
    test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/8000"]
    start_period: 10s
    start_interval: 1s
services:
  ledger:
    <<: *python
    command: python3 ledger.py
  api:
    <<: *python
    command: python3 api.py
    ports: ["8000:8000"]
    depends_on: {ledger: {condition: service_healthy}}
