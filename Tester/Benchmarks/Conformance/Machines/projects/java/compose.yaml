services:
  web: {image: lab, command: /usr/lib/jvm/java-17-openjdk-amd64/bin/java -cp /opt Server}
  client:
    image: lab
    command: sleep 100000
    volumes: ["./test:/opt/antithesis/test/v1/t:ro"]
    labels: {com.antithesis.exclude_from_faults: all}
