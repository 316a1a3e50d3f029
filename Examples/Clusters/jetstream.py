#!/usr/bin/python3
"""A set in a replicated stream of NATS JetStream (g-set), which fsyncs each write. It needs NATS 2.11 or later."""
import json
import socket
import sys
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, BinaryIO

sys.path.append(str(Path(__file__).resolve().parents[1] / "Servers"))
from server import OPTIONS, TIMEOUT, Adapter

END_OF_BATCH, NO_MESSAGES = 204, 404


class JetStream(Adapter):
    def start(self) -> None:
        # Not in the data directory, where a power loss could damage it.
        settings = Path(f"{self.directory}.tmp/nats.conf")
        settings.write_text(f"""
            server_name: {self.name}
            jetstream {{ store_dir: "{self.directory}", sync_interval: always, max_file_store: 1G, max_memory_store: 1G }}
            cluster {{
              name: eddy
              listen: "0.0.0.0:6222"
              routes: [{", ".join(f"nats://{name}:6222" for name in self.names if name != self.name)}]
            }}
            """)
        self.run("nats-server", "--config", str(settings), *OPTIONS)

    def check(self) -> None:
        # Only the first start creates the stream. Otherwise a new one would hide that it was lost.
        created = Path(f"{self.directory}.tmp/created")
        if self.name == self.names[0] and not created.exists():
            call("$JS.API.STREAM.CREATE.set", {
                "name": "set", "subjects": ["add"], "num_replicas": len(self.names), "storage": "file", "allow_direct": True})
            created.touch()
        call("$JS.API.STREAM.INFO.set", {})

    def add(self, request: dict[str, Any]) -> None:
        call("add", request["element"])

    def read(self, request: dict[str, Any]) -> dict[str, list[int]]:
        """Any replica may answer, so that the final reads can show one that differs from the others."""
        elements: list[int] = []
        with publish("$JS.API.DIRECT.GET.set", {"seq": 1, "next_by_subj": "add", "batch": 100_000}) as replies:
            while (reply := receive(replies))[0] not in (END_OF_BATCH, NO_MESSAGES):
                if reply[0]:
                    raise OSError(f"status {reply[0]}")
                elements.append(int(reply[1]))
        return {"value": elements}


def call(subject: str, content: object) -> None:
    with publish(subject, content) as replies:
        status, payload = receive(replies)
    if error := status or json.loads(payload).get("error"):
        raise OSError(f"NATS's error {error}")


@contextmanager
def publish(subject: str, content: object) -> Iterator[BinaryIO]:
    """Publishes a message on a new connection, where the replies arrive."""
    inbox, payload = f"_INBOX.{uuid.uuid4().hex}", json.dumps(content)
    with socket.create_connection(("127.0.0.1", 4222), TIMEOUT) as connection, connection.makefile("rb") as replies:
        connection.sendall((
            'CONNECT {"verbose": false, "headers": true, "no_responders": true}\r\n'
            f"SUB {inbox} 1\r\nPUB {subject} {inbox} {len(payload)}\r\n{payload}\r\n").encode())
        yield replies


def receive(replies: BinaryIO) -> tuple[int, bytes]:
    """The status of the next message, which is 0 if it has none, and its payload."""
    for line in replies:
        match line.split():
            case [b"MSG", *_, size]:
                return 0, replies.read(int(size))
            case [b"HMSG", *_, header_size, size]:
                words = replies.read(int(header_size)).splitlines()[0].split()
                return int(words[1]) if words[1:] else 0, replies.read(int(size) - int(header_size))
    raise ConnectionError("the connection has ended")


if __name__ == "__main__":
    JetStream().serve()
