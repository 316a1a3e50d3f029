# A background job that meets an error is marked as failed, and the poll says so with status 200. The suite was told, but
# only in the words of the application.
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
