#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in the FileStorage of Durus, an object database."""

from collections.abc import Iterable
from pathlib import Path

from durus.connection import Connection
from durus.file_storage import FileStorage
from embedded import Store


class Durus(Store):
    def open(self, directory: Path) -> None:
        # Without `repair`, Durus rejects a file that ends in an incomplete transaction.
        self.connection = Connection(FileStorage(str(directory / "set.durus"), repair=True))

    def put(self, element: int, text: str) -> None:
        self.connection.get_root()[element] = text
        self.connection.commit()

    def records(self) -> Iterable[tuple[int, str]]:
        yield from self.connection.get_root().items()

    def compact(self) -> None:
        self.connection.pack()


if __name__ == "__main__":
    Durus().serve()
