services:
  web: {image: lab, command: httpd -f -v -p 80 -h /etc}
  client:
    image: lab
    command: sleep 100000
    volumes: ["./test:/opt/antithesis/test/v1/t:ro"]
    labels: {com.antithesis.exclude_from_faults: all}
