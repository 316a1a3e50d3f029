# The API answers 201 at once, but commits to SQLite only every five seconds. A crash loses the order.
services:
  api:
    extends: {file: ../kit/base.yaml, service: api}
    volumes: [".:/app:ro", "api-data:/data"]
  tests:
    extends: {file: ../kit/base.yaml, service: tests}
    volumes: [".:/app:ro"]
volumes:
  api-data:
