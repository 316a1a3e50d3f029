#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in ZODB's FileStorage."""

from collections.abc import Iterable
from pathlib import Path

import ZODB
from BTrees.IOBTree import IOBTree
from embedded import Store


class Zodb(Store):
    def open(self, directory: Path) -> None:
        self.database = ZODB.DB(str(directory / "Data.fs"))
        with self.database.transaction() as connection:
            if "elements" not in connection.root():
                connection.root.elements = IOBTree()

    def put(self, element: int, text: str) -> None:
        with self.database.transaction() as connection:
            connection.root.elements[element] = text

    def records(self) -> Iterable[tuple[int, str]]:
        with self.database.transaction() as connection:
            yield from connection.root.elements.items()

    def compact(self) -> None:
        self.database.pack()


if __name__ == "__main__":
    Zodb().serve()
