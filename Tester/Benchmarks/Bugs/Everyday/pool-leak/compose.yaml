services:
  db:
    extends: {file: ../kit/base.yaml, service: server}
    command: db
    volumes: [".:/app:ro", "db:/data"]
  api:
    extends: {file: ../kit/base.yaml, service: server}
    entrypoint: /app/server
    volumes: [".:/app:ro"]
    depends_on: {db: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: [".:/app:ro"]
volumes:
  db:
