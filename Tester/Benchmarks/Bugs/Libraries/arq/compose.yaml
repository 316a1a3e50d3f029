services:
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    depends_on: {redis: {condition: service_healthy}}
  worker:
    extends: {file: ../kit/base.yaml, service: python}
    command: python3 -m arq tasks.Settings
    depends_on: {redis: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: ["./test:/opt/antithesis/test/v1/main:ro"]
volumes:
  data:
