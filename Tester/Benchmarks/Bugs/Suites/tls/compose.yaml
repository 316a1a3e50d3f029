# The suite uses HTTPS, so the status of an honest 500 is encrypted. One test expects a 503.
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
