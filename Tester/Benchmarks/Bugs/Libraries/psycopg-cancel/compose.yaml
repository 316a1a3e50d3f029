services:
  db:
    command: bash /db.sh
    user: postgres
    stop_signal: SIGINT
    volumes: ["./db.sh:/db.sh:ro", "data:/var/lib/postgresql"]
    healthcheck: {test: [CMD, /usr/lib/postgresql/15/bin/pg_isready, -h, localhost], interval: 10s, start_period: 30s, start_interval: 1s}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    depends_on: {db: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
volumes:
  data:
