#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in UnQLite, which has a rollback journal and no compaction."""

from collections.abc import Iterable
from pathlib import Path

from embedded import Store
from unqlite import UnQLite


class Unqlite(Store):
    def open(self, directory: Path) -> None:
        self.database = UnQLite(str(directory / "set.db"))

    def put(self, element: int, text: str) -> None:
        with self.database.transaction():
            self.database[str(element)] = text

    def records(self) -> Iterable[tuple[int, str]]:
        return [(int(key), value.decode()) for key, value in self.database.items()]


if __name__ == "__main__":
    Unqlite().serve()
