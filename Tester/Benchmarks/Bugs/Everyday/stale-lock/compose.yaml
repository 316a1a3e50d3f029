services:
  audit:
    extends: {file: ../kit/base.yaml, service: server}
    entrypoint: /app/server
    volumes: [".:/app:ro", "audit:/data"]
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: [".:/app:ro"]
volumes:
  audit:
