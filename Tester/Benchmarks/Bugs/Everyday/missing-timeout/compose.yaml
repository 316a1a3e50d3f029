services:
  db:
    extends: {file: ../kit/base.yaml, service: server}
    command: db
    volumes: [".:/app:ro", "db:/data"]
  mirror:
    extends: {file: ../kit/base.yaml, service: server}
    entrypoint: [node, /app/server.js]
    volumes: [".:/app:ro"]
    depends_on: {db: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: [".:/app:ro"]
volumes:
  db:
