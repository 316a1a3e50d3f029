services:
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    depends_on: {redis: {condition: service_healthy}}
  worker:
    extends: {file: ../kit/base.yaml, service: python}
    command: python3 -m celery -A tasks worker --concurrency 1 --loglevel INFO
    depends_on: {redis: {condition: service_healthy}}
  client:
    extends: {file: ../kit/base.yaml, service: client}
    # With Redis as the broker, a broken connection can lose or delay a job in both versions. ONLY_NEW_WORK= checks that too.
    environment: {ONLY_NEW_WORK: "${ONLY_NEW_WORK-1}"}
volumes:
  data:
