services:
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always --hz 1
    healthcheck: {interval: 60s}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    depends_on: {redis: {condition: service_healthy}}
    healthcheck: {interval: 60s}
  worker:
    extends: {file: ../kit/base.yaml, service: python}
    command: python3 -m rq.cli worker --url redis://redis
    depends_on: {redis: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    # RQ looks for abandoned jobs only about every 15 minutes.
    environment: {DEADLINE: "2500"}
volumes:
  data:
