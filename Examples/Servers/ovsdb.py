#!/usr/bin/python3
"""The database server of Open vSwitch as a linearizable key-value store (lin-kv): a cluster of three.

apt-get install openvswitch-common
eddy simulate -w lin-kv --bin Examples/Servers/ovsdb.py --env ROLES=yes --node-count 3 --concurrency 2n --rate 20 \
  --time-limit 10 --latency 10 --unique-values --nemesis kill --nemesis-target leader --nemesis-interval 2 --seeds 1..20 -- {dir}
"""
import json
import os
import socket
import subprocess

from server import OPTIONS, TIMEOUT, Adapter, Failure

SCHEMA = {"name": "KV", "version": "1.0.0", "tables": {
    "Pair": {"columns": {"key": {"type": "integer"}, "value": {"type": "integer"}}, "indexes": [["key"]], "isRoot": True},
    "Tick": {"columns": {"by": {"type": "string"}}, "isRoot": True}}}


class Ovsdb(Adapter):
    def start(self) -> None:
        database = f"{self.directory}/kv.db"
        if not os.path.exists(database):
            own, first = (f"tcp:{socket.gethostbyname(name)}:6644" for name in (self.name, self.names[0]))
            schema = self.file("schema.json", json.dumps(SCHEMA))
            create = ["--election-timer=200", "create-cluster", database, schema, own]
            join = ["join-cluster", database, "KV", own, first]
            subprocess.run(["ovsdb-tool", *(create if own == first else join)], check=True)
        self.run("ovsdb-server", "--remote=ptcp:6640", f"--unixctl={self.directory}/ctl", "-vsyslog:off",
                 *OPTIONS, database)

    def check(self) -> None:
        self.rows(0)

    def leads(self) -> bool:
        where = [["name", "==", "KV"]]
        return transact({"op": "select", "table": "Database", "where": where}, of="_Server")[0]["rows"][0]["leader"]

    def rows(self, key: int) -> list[dict]:
        """The rows of a key. A change in the same transaction makes the leader order it; else a server answers alone."""
        return transact({"op": "delete", "table": "Tick", "where": []},
                        {"op": "insert", "table": "Tick", "row": {"by": self.name}}, select(key))[2]["rows"]

    def read(self, request: dict) -> dict:
        rows = self.rows(request["key"])
        if not rows:
            raise Failure(20, "no such key")
        return {"value": rows[0]["value"]}

    def write(self, request: dict) -> None:
        transact(*replace(request["key"], request["value"]))

    def cas(self, request: dict) -> None:
        key = request["key"]
        expected = {"op": "wait", "timeout": 0, "table": "Pair", "where": where(key), "columns": ["value"], "until": "==",
                    "rows": [{"value": request["from"]}]}
        found, result, *_ = transact(select(key), expected, *replace(key, request["to"]), fails="timed out")
        if "error" in result:
            raise Failure(22, "another value") if found["rows"] else Failure(20, "no such key")


def where(key: int) -> list:
    return [["key", "==", key]]


def select(key: int) -> dict:
    return {"op": "select", "table": "Pair", "where": where(key), "columns": ["value"]}


def replace(key: int, value: int) -> list[dict]:
    return [{"op": "delete", "table": "Pair", "where": where(key)},
            {"op": "insert", "table": "Pair", "row": {"key": key, "value": value}}]


def transact(*operations: dict, of: str = "KV", fails: str = "") -> list[dict]:
    """Executes a transaction. Errors are raised, but for the one that `fails` names."""
    with socket.create_connection(("127.0.0.1", 6640), TIMEOUT) as connection:
        connection.sendall(json.dumps({"method": "transact", "params": [of, *operations], "id": 1}).encode())
        reply = receive(connection)
    problems = [reply["error"], *(result.get("error") for result in reply["result"] or [] if result)]
    for problem in problems:
        if problem and problem != fails:
            raise OSError(json.dumps(reply))
    return reply["result"]


def receive(connection: socket.socket) -> dict:
    text = b""
    while data := connection.recv(65536):
        text += data
        try:
            return json.loads(text)
        except ValueError:
            pass  # Not all of it is there yet.
    raise ConnectionError("the server has closed the connection")


if __name__ == "__main__":
    Ovsdb().serve()
