# The suite uses a fixed ID, and reads Redis directly. If its setup or teardown is interrupted, the record stays, and
# every later setup gets a 500 for the duplicate key.
services:
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    volumes: [".:/app:ro"]
    depends_on: {redis: {condition: service_healthy}}
  tests:
    extends: {file: ../kit/base.yaml, service: tests}
    volumes: [".:/app:ro"]
volumes:
  redis-data:
