# A shop with 50 tests, and background traffic from a health check and a polling worker.
# POST /returns logs a failed refund, and still answers 201. `FIXED=1` refunds in the transaction of the return.
services:
  db:
    # The volume starts as a copy of the empty cluster of Debian's package, which saves an initdb per run.
    command: /usr/lib/postgresql/15/bin/postgres -D /var/lib/postgresql/15/main -c config_file=/postgresql.conf
    user: postgres
    stop_signal: SIGINT
    configs: [postgresql.conf, pg_hba.conf]
    volumes: ["db-data:/var/lib/postgresql"]
    healthcheck:
      test: [CMD, /usr/lib/postgresql/15/bin/pg_isready, -h, localhost]
      interval: 5m
      start_period: 30s
      start_interval: 500ms
  redis:
    extends: {file: ../kit/base.yaml, service: redis}
  migrate:
    command: /usr/lib/postgresql/15/bin/psql -h db -U postgres -1 -v ON_ERROR_STOP=1 -f /schema.sql
    volumes: ["./schema.sql:/schema.sql:ro"]
    depends_on: {db: {condition: service_healthy}}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    volumes: [".:/app:ro"]
    depends_on: &stores {migrate: {condition: service_completed_successfully}, redis: {condition: service_healthy}}
    healthcheck:
      # curl would cost more CPU time than the suite.
      test: [CMD, bash, -c, 'exec <>/dev/tcp/127.0.0.1/8000; printf "GET /health HTTP/1.1\r\n\r\n" >&0; read -rN 12; [[ $$REPLY = *200 ]]']
      interval: 3s
  worker:
    extends: {file: ../kit/base.yaml, service: python}
    command: /usr/bin/python3 -S worker.py
    volumes: [".:/app:ro"]
    depends_on: *stores
    healthcheck: {test: [CMD, "true"], interval: 5m, start_period: 30s, start_interval: 500ms}
  tests:
    extends: {file: ../kit/base.yaml, service: tests}
    volumes: [".:/app:ro"]
configs:
  pg_hba.conf:
    content: host all all all trust
  postgresql.conf:
    content: |
      hba_file = '/pg_hba.conf'
      ident_file = '/dev/null'
      listen_addresses = '*'
      unix_socket_directories = ''
      shared_buffers = 8MB
      idle_in_transaction_session_timeout = 5s
volumes:
  db-data:
  redis-data:
