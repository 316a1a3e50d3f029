#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in RocksDB, with synchronous writes."""

from collections.abc import Iterable
from pathlib import Path

from embedded import Store
from rocksdict import Options, Rdict, WriteOptions


class RocksDB(Store):
    def open(self, directory: Path) -> None:
        self.database = Rdict(str(directory), Options(raw_mode=True))
        options = WriteOptions()
        options.sync = True
        self.database.set_write_options(options)

    def put(self, element: int, text: str) -> None:
        self.database[str(element).encode()] = text.encode()

    def records(self) -> Iterable[tuple[int, str]]:
        return [(int(key), value.decode()) for key, value in self.database.items()]

    def compact(self) -> None:
        self.database.compact_range(None, None)


if __name__ == "__main__":
    RocksDB().serve()
