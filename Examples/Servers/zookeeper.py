#!/usr/bin/python3
"""ZooKeeper as a linearizable key-value store (lin-kv), through the client library Kazoo.

ZooKeeper answers a read from the memory of the server that the client is connected to. `sync` comes before it, so that
the server has caught up. --env SYNC=no leaves it out: then reads are stale.

apt-get install zookeeper python3-kazoo
eddy simulate -w lin-kv --bin Examples/Servers/zookeeper.py --node-count 3 --concurrency 2n --rate 20 --time-limit 20 \
  --latency 10 --nemesis partition,kill,pause --nemesis-interval 3 --seeds 1..10 -- {dir}
"""
import json
import os

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, NodeExistsError, NoNodeError

from server import OPTIONS, Adapter, Failure


class ZooKeeper(Adapter):
    def start(self) -> None:
        servers = [f"server.{number}={name}:2888:3888" for number, name in enumerate(self.names, 1)]
        self.file("myid", str(self.names.index(self.name) + 1))
        configuration = self.file("zoo.cfg", "\n".join([
            f"dataDir={self.directory}", "clientPort=2181", "admin.enableServer=false",
            "tickTime=500", "initLimit=10", "syncLimit=4", *servers]))
        self.run(
            "java", "-cp", "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", *OPTIONS,
            "org.apache.zookeeper.server.quorum.QuorumPeerMain", configuration)
        self.client = KazooClient("127.0.0.1:2181")
        self.client.start_async()

    def check(self) -> None:
        if not self.client.connected:
            raise ConnectionError("no connection yet")

    def leads(self) -> bool:
        return "Mode: leader" in self.client.command(b"srvr")

    def read(self, request: dict) -> dict:
        if os.environ.get("SYNC") != "no":
            self.client.sync("/")
        try:
            value, _ = self.client.get(f"/{request['key']}")
        except NoNodeError:
            raise Failure(20, "no such key")
        return {"value": json.loads(value)}

    def write(self, request: dict) -> None:
        path, value = f"/{request['key']}", json.dumps(request["value"]).encode()
        try:
            self.client.create(path, value)
        except NodeExistsError:
            self.client.set(path, value)

    def cas(self, request: dict) -> None:
        path, value = f"/{request['key']}", json.dumps(request["to"]).encode()
        try:
            found, status = self.client.get(path)
            if json.loads(found) != request["from"]:
                raise Failure(22, "another value")
            self.client.set(path, value, version=status.version)
        except NoNodeError:
            raise Failure(20, "no such key")
        except BadVersionError:
            raise Failure(22, "changed meanwhile")


if __name__ == "__main__":
    ZooKeeper().serve()
