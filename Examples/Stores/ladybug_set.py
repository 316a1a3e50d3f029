#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in Ladybug, a graph database."""

from collections.abc import Iterable
from pathlib import Path

import ladybug
from embedded import Store


class Ladybug(Store):
    def open(self, directory: Path) -> None:
        # By default, Ladybug rejects a log that ends in an incomplete record.
        database = ladybug.Database(
            str(directory / "set.db"), buffer_pool_size=64 << 20, max_db_size=256 << 20, throw_on_wal_replay_failure=False
        )
        self.connection = ladybug.Connection(database)
        self.connection.execute("CREATE NODE TABLE IF NOT EXISTS Element(id INT64 PRIMARY KEY, text STRING)")

    def put(self, element: int, text: str) -> None:
        self.connection.execute(f"CREATE (:Element {{id: {element}, text: '{text}'}})")

    def records(self) -> Iterable[tuple[int, str]]:
        yield from self.connection.execute("MATCH (e:Element) RETURN e.id, e.text").get_all()

    def compact(self) -> None:
        self.connection.execute("CHECKPOINT")


if __name__ == "__main__":
    Ladybug().serve()
