# The API sends mail from a durable outbox, and retries after five seconds. One test sleeps and one polls with a deadline,
# both for less than that. `mail` is a mock that keeps its messages in memory.
services:
  api:
    extends: {file: ../kit/base.yaml, service: api}
    volumes: [".:/app:ro", "api-data:/data"]
  mail:
    extends: {file: ../kit/base.yaml, service: api}
    command: /usr/bin/python3 -S mail.py
    volumes: [".:/app:ro"]
  tests:
    extends: {file: ../kit/base.yaml, service: tests}
    volumes: [".:/app:ro"]
volumes:
  api-data:
