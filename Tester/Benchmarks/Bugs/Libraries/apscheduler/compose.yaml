services:
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    depends_on: {redis: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
volumes:
  data:
