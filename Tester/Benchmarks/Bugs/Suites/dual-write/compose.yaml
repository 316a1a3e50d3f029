# The API writes an article to SQLite and then to an index in Redis. If the second write fails, it honestly answers 500,
# but the two stores disagree forever. `FIXED=1` uses an outbox.
services:
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    volumes: [".:/app:ro", "api-data:/data"]
    depends_on: {redis: {condition: service_healthy}}
  tests:
    extends: {file: ../kit/base.yaml, service: tests}
    volumes: [".:/app:ro"]
volumes:
  redis-data:
  api-data:
