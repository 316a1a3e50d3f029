#!/usr/bin/python3
"""etcd as a linearizable key-value store (lin-kv): one member per node, and its clients on loopback.

apt-get install etcd-server
eddy simulate -w lin-kv --bin Examples/Servers/etcd.py --node-count 3 --concurrency 2n --rate 20 --time-limit 20 \
  --latency 10 --nemesis partition,kill,pause --nemesis-interval 3 --seeds 1..10 -- {dir}
"""
import base64
import http.client
import json
from contextlib import closing

from server import OPTIONS, TIMEOUT, Adapter, Failure


class Etcd(Adapter):
    options: list[str] = []  # Further flags of etcd.

    def start(self) -> None:
        self.run(
            "etcd", "--name", self.name, "--data-dir", f"{self.directory}/etcd", "--log-level", "warn",
            "--listen-peer-urls", "http://0.0.0.0:2380", "--initial-advertise-peer-urls", f"http://{self.name}:2380",
            "--initial-cluster", ",".join(f"{name}=http://{name}:2380" for name in self.names),
            *self.options, *OPTIONS)

    def check(self) -> None:
        call("range", {"key": encode("")})

    def leads(self) -> bool:
        status = call("status", {}, of="maintenance")
        return status.get("leader") == status["header"]["member_id"]  # Absent while nobody leads.

    def read(self, request: dict) -> dict:
        found = call("range", {"key": encode(request["key"])}).get("kvs")
        if not found:
            raise Failure(20, "no such key")
        return {"value": decode(found[0]["value"])}

    def write(self, request: dict) -> None:
        call("put", {"key": encode(request["key"]), "value": encode(request["value"])})

    def cas(self, request: dict) -> None:
        key = encode(request["key"])
        reply = call("txn", {
            "compare": [{"key": key, "target": "VALUE", "result": "EQUAL", "value": encode(request["from"])}],
            "success": [{"request_put": {"key": key, "value": encode(request["to"])}}],
            "failure": [{"request_range": {"key": key}}]})
        if not reply.get("succeeded"):
            exists = "kvs" in reply["responses"][0]["response_range"]
            raise Failure(22, "another value") if exists else Failure(20, "no such key")


def call(method: str, request: dict, of: str = "kv") -> dict:
    """Calls a method of one of etcd's services through its JSON gateway."""
    # Closed at once, also after an error: Python's garbage collector comes earlier or later as more or less is loaded.
    with closing(http.client.HTTPConnection("127.0.0.1", 2379, timeout=TIMEOUT)) as connection:
        connection.request("POST", f"/v3/{of}/{method}", json.dumps(request))
        with connection.getresponse() as response:
            reply = json.load(response)
    if response.status != 200:
        raise OSError(reply["error"])
    return reply


def encode(value: object) -> str:
    return base64.b64encode(json.dumps(value).encode()).decode()


def decode(text: str) -> object:
    return json.loads(base64.b64decode(text))


if __name__ == "__main__":
    Etcd().serve()
