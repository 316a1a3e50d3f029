#!/usr/bin/python3
"""NATS JetStream as a log (kafka): one replicated stream. A key is a subject, an offset is a number in the stream.

apt-get install nats-server
eddy simulate -w kafka --bin Examples/Servers/nats.py --node-count 3 --concurrency 2n --rate 20 --time-limit 20 \
  --latency 10 --nemesis partition,kill,pause --nemesis-interval 3 --seeds 1..10 -- {dir}
"""
import base64
import json
import socket
import uuid

from server import OPTIONS, TIMEOUT, Adapter, Failure


class Nats(Adapter):
    def start(self) -> None:
        self.run("/usr/sbin/nats-server", "--config", self.file("nats.conf", f"""
            server_name: {self.name}
            jetstream {{ store_dir: "{self.directory}", max_file_store: 1G, max_memory_store: 1G }}
            cluster {{
              name: eddy
              listen: "0.0.0.0:6222"
              routes: [{", ".join(f"nats://{name}:6222" for name in self.names)}]
            }}
            """), *OPTIONS)

    def check(self) -> None:
        replicas = min(len(self.names), 5)  # NATS takes no more.
        call("$JS.API.STREAM.CREATE.log", {
            "name": "log", "subjects": ["sent.*", "committed.*"], "num_replicas": replicas, "storage": "file"})

    def send(self, request: dict) -> dict:
        return {"offset": call(f"sent.{request['key']}", request["msg"])["seq"]}

    def poll(self, request: dict) -> dict:
        return {"msgs": {key: messages(key, offset) for key, offset in request["offsets"].items()}}

    def commit_offsets(self, request: dict) -> None:
        for key, offset in request["offsets"].items():
            call(f"committed.{key}", offset)

    def list_committed_offsets(self, request: dict) -> dict:
        found = {key: get(last_by_subj=f"committed.{key}") for key in request["keys"]}
        return {"offsets": {key: value(message) for key, message in found.items() if message}}


def messages(key: str, offset: int) -> list[list]:
    """At most ten messages of a key, from an offset on."""
    found = []
    while len(found) < 10 and (message := get(seq=max(offset, 1), next_by_subj=f"sent.{key}")):
        found.append([message["seq"], value(message)])
        offset = message["seq"] + 1
    return found


def get(**which: object) -> dict | None:
    """A message of the stream; None if there is no such message."""
    try:
        return call("$JS.API.STREAM.MSG.GET.log", which)["message"]
    except Failure as error:
        if error.code != 20:
            raise
        return None


def value(message: dict) -> object:
    return json.loads(base64.b64decode(message["data"]))


def call(subject: str, content: object) -> dict:
    """Publishes a message in NATS's protocol, and returns the reply."""
    inbox, payload = f"_INBOX.{uuid.uuid4().hex}", json.dumps(content)
    with socket.create_connection(("127.0.0.1", 4222), TIMEOUT) as connection, connection.makefile("rb") as lines:
        connection.sendall(
            f"CONNECT {{}}\r\nSUB {inbox} 1\r\nPUB {subject} {inbox} {len(payload)}\r\n{payload}\r\n".encode())
        header = next((line for line in lines if line.startswith(b"MSG")), None)
        if not header:
            raise ConnectionError("the connection has ended")
        reply = json.loads(lines.read(int(header.split()[-1])))
    if error := reply.get("error"):
        raise Failure(20 if error["code"] == 404 else 11, error["description"])
    return reply


if __name__ == "__main__":
    Nats().serve()
