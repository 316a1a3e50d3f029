services:
  profiles:
    extends: {file: ../kit/base.yaml, service: server}
    entrypoint: /app/server
    command: profiles
    volumes: [".:/app:ro"]
  api:
    extends: {file: ../kit/base.yaml, service: server}
    entrypoint: /app/server
    command: api
    volumes: [".:/app:ro"]
    depends_on: {profiles: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: [".:/app:ro"]
