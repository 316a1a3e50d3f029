#!/usr/bin/python3
"""A set in SQLite (g-set), on one node. SQLite is a library, so the adapter is its own server.

OPTIONS are pragmas, each NAME=VALUE.

eddy simulate -w g-set --bin Examples/Servers/sqlite.py --env OPTIONS='journal_mode=WAL synchronous=NORMAL' --node-count 1 \
  --concurrency 2n --rate 20 --time-limit 12 --fault 'power-loss n0 8..9' --seeds 1..10 -- {dir}
"""
import os
import sqlite3
import threading

from server import OPTIONS, Adapter, log


class SQLite(Adapter):
    lock = threading.Lock()  # Requests share one connection.

    def start(self) -> None:
        if len(self.names) != 1:
            raise ValueError("SQLite does not replicate. Give --node-count 1.")
        self.database = sqlite3.connect(f"{self.directory}/set.db", isolation_level=None, check_same_thread=False)
        for option in OPTIONS:
            self.execute(f"PRAGMA {option}")
        self.execute("CREATE TABLE IF NOT EXISTS elements (element INTEGER PRIMARY KEY)")

    def add(self, request: dict) -> None:
        self.execute("INSERT OR IGNORE INTO elements VALUES (?)", request["element"])

    def read(self, request: dict) -> dict:
        return {"value": [element for element, in self.execute("SELECT element FROM elements")]}

    def execute(self, statement: str, *values: int) -> list[tuple]:
        """Runs a statement as a transaction. A damaged database ends the node, as it ends a server."""
        with self.lock:
            try:
                return self.database.execute(statement, values).fetchall()
            except sqlite3.OperationalError:  # Such as a full disk.
                raise
            except sqlite3.DatabaseError as error:
                log(f"SQLite: {error}")
                os._exit(1)


if __name__ == "__main__":
    SQLite().serve()
