#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in LevelDB, with synchronous writes."""

from collections.abc import Iterable
from pathlib import Path

import plyvel
from embedded import Store


class LevelDB(Store):
    def open(self, directory: Path) -> None:
        self.database = plyvel.DB(str(directory), create_if_missing=True)

    def put(self, element: int, text: str) -> None:
        self.database.put(str(element).encode(), text.encode(), sync=True)

    def records(self) -> Iterable[tuple[int, str]]:
        return [(int(key), value.decode()) for key, value in self.database]

    def compact(self) -> None:
        self.database.compact_range(start=b"0", stop=b"a")


if __name__ == "__main__":
    LevelDB().serve()
