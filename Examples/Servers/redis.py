#!/usr/bin/python3
"""Redis as a linearizable key-value store (lin-kv), which it is not: a partition loses acknowledged writes.

Each node has a server and a Sentinel. The first node is the first master; clients use the master that Sentinel names.

apt-get install redis-server redis-sentinel
eddy simulate -w lin-kv --bin Examples/Servers/redis.py --node-count 3 --concurrency 2n --rate 20 --time-limit 20 \
  --latency 10 --nemesis partition --nemesis-interval 3 --seeds 1..10 -- {dir}
"""
import json
import socket
from typing import BinaryIO

from server import OPTIONS, TIMEOUT, Adapter, Failure

COMPARE_AND_SET = """
local value = redis.call('GET', KEYS[1])
if not value then return 20 end
if value ~= ARGV[1] then return 22 end
redis.call('SET', KEYS[1], ARGV[2])
return 0
"""


class Redis(Adapter):
    def start(self) -> None:
        master = self.names[0]
        self.run("redis-server", self.file("redis.conf", f"""
            dir {self.directory}
            protected-mode no
            appendonly yes
            replica-announce-ip {self.name}
            {f"replicaof {master} 6379" if self.name != master else ""}
            """), *OPTIONS)
        self.run("redis-sentinel", self.file("sentinel.conf", f"""
            dir {self.directory}
            protected-mode no
            sentinel resolve-hostnames yes
            sentinel announce-hostnames yes
            sentinel announce-ip {self.name}
            sentinel monitor main {master} 6379 {len(self.names) // 2 + 1}
            sentinel down-after-milliseconds main 1000
            sentinel failover-timeout main 3000
            """))

    def check(self) -> None:
        call("127.0.0.1", 26379, "SENTINEL", "CKQUORUM", "main")

    def leads(self) -> bool:
        return call("127.0.0.1", 6379, "ROLE")[0] == "master"

    def read(self, request: dict) -> dict:
        value = self.master("GET", request["key"])
        if value is None:
            raise Failure(20, "no such key")
        return {"value": json.loads(value)}

    def write(self, request: dict) -> None:
        self.master("SET", request["key"], json.dumps(request["value"]))

    def cas(self, request: dict) -> None:
        values = json.dumps(request["from"]), json.dumps(request["to"])
        code = self.master("EVAL", COMPARE_AND_SET, 1, request["key"], *values)
        if code != 0:
            raise Failure(code, "no such key, or another value")

    def master(self, *command: object) -> object:
        host, port = call("127.0.0.1", 26379, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")
        return call(host, int(port), *command)


def call(host: str, port: int, *command: object) -> object:
    """Sends a command in Redis's protocol, and returns the reply."""
    words = [str(word).encode() for word in command]
    with socket.create_connection((host, port), TIMEOUT) as connection, connection.makefile("rb") as replies:
        connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        return receive(replies)


def receive(replies: BinaryIO) -> object:
    kind, value = replies.read(1), replies.readline()[:-2].decode()
    match kind:
        case b"+": return value
        case b":": return int(value)
        case b"$": return None if value == "-1" else replies.read(int(value) + 2)[:-2].decode()
        case b"*": return [receive(replies) for _ in range(int(value))]
        case b"-": raise Failure(11, value)  # Redis has not executed the command.
    raise ConnectionError("the connection has ended")


if __name__ == "__main__":
    Redis().serve()
