# The API never answers 5xx. A failed mutation gives 200 with `errors`, as in GraphQL, and the page deliberately shows 0
# likes while Redis is away.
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
