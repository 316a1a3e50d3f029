# A failed command does not return its connection to a pool of five. One fault shows nothing; five exhaust the pool. With
# `FIXED=1`, each idle connection still fails once after Redis restarts, which is no bug.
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
