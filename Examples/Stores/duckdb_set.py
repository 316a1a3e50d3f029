#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in DuckDB."""

from collections.abc import Iterable
from pathlib import Path

import duckdb
from embedded import Store


class DuckDB(Store):
    def open(self, directory: Path) -> None:
        self.connection = duckdb.connect(str(directory / "set.db"))
        self.connection.execute("CREATE TABLE IF NOT EXISTS elements (element INTEGER PRIMARY KEY, text TEXT)")

    def put(self, element: int, text: str) -> None:
        self.connection.execute(f"INSERT INTO elements VALUES ({element}, '{text}')")

    def records(self) -> Iterable[tuple[int, str]]:
        yield from self.connection.execute("SELECT element, text FROM elements").fetchall()

    def compact(self) -> None:
        self.connection.execute("CHECKPOINT")


if __name__ == "__main__":
    DuckDB().serve()
