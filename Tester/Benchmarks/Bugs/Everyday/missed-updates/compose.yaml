services:
  catalog:
    extends: {file: ../kit/base.yaml, service: server}
    command: catalog
    volumes: [".:/app:ro", "catalog:/data"]
  cache:
    extends: {file: ../kit/base.yaml, service: server}
    entrypoint: [node, /app/server.js]
    volumes: [".:/app:ro"]
    depends_on: {catalog: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: [".:/app:ro"]
volumes:
  catalog:
