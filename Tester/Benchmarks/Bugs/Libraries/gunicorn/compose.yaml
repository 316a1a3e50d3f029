services:
  api:
    extends: {file: ../kit/base.yaml, service: api}
    command: python3 -m gunicorn --bind :8000 --workers 2 --threads 4 --max-requests 50 site_app:app
  client:
    extends: {file: ../kit/base.yaml, service: client}
    volumes: ["./test:/opt/antithesis/test/v1/main:ro"]
