# Applies to Examples/Compose. Its health checks start Python, which is slow under emulation.
services:
  payments:
    image: lab
    healthcheck:
      test: [CMD, wget, -qO/dev/null, "http://127.0.0.1:8000/charges"]
  orders:
    image: lab
    healthcheck:
      test: [CMD, wget, -qO/dev/null, "http://127.0.0.1:8000/orders"]
  client: {image: lab, command: sleep 100000}
