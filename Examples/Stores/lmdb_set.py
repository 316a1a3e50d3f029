#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in LMDB, which reuses its pages and needs no compaction."""

from collections.abc import Iterable
from pathlib import Path

import lmdb
from embedded import Store


class Lmdb(Store):
    def open(self, directory: Path) -> None:
        self.environment = lmdb.open(str(directory))

    def put(self, element: int, text: str) -> None:
        with self.environment.begin(write=True) as transaction:
            transaction.put(str(element).encode(), text.encode())

    def records(self) -> Iterable[tuple[int, str]]:
        with self.environment.begin() as transaction:
            return [(int(key), value.decode()) for key, value in transaction.cursor()]


if __name__ == "__main__":
    Lmdb().serve()
