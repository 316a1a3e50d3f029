#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in Turso, a rewrite of SQLite in Rust."""

from collections.abc import Iterable
from pathlib import Path

import turso
from embedded import Store


class Turso(Store):
    def open(self, directory: Path) -> None:
        self.connection = turso.connect(str(directory / "set.db"), isolation_level=None)
        self.connection.execute("PRAGMA synchronous = FULL").fetchall()
        self.connection.execute("CREATE TABLE IF NOT EXISTS elements (element INTEGER PRIMARY KEY, text TEXT)").fetchall()

    def put(self, element: int, text: str) -> None:
        self.connection.execute("INSERT INTO elements VALUES (?, ?)", (element, text)).fetchall()

    def records(self) -> Iterable[tuple[int, str]]:
        yield from self.connection.execute("SELECT element, text FROM elements").fetchall()

    def compact(self) -> None:
        self.connection.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchall()


if __name__ == "__main__":
    Turso().serve()
