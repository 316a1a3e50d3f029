services:
  broker:
    command: /usr/sbin/mosquitto -c /mosquitto.conf
    # Mosquitto saves its queues only now and then, so a crash of the broker loses messages by design.
    labels: {com.antithesis.exclude_from_faults: kill}
    volumes: ["./mosquitto.conf:/mosquitto.conf:ro", "data:/data"]
    healthcheck: {test: [CMD, mosquitto_pub, -t, health, -n], interval: 10s, start_period: 30s, start_interval: 1s}
  api:
    extends: {file: ../kit/base.yaml, service: api}
    depends_on: {broker: {condition: service_healthy}}
    volumes: [received:/data]
  client:
    extends: {file: ../kit/base.yaml, service: client}
    environment: {SUBMIT: "mosquitto_pub -h broker -t jobs -q 2 -m "}
volumes:
  data:
  received:
