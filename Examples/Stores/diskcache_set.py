#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in DiskCache's Index, a dictionary in SQLite that keeps large values in files."""

from collections.abc import Iterable
from pathlib import Path

from diskcache import Cache, Index
from embedded import Store


class DiskCache(Store):
    def open(self, directory: Path) -> None:
        self.index = Index.fromcache(Cache(str(directory), eviction_policy="none", disk_min_file_size=4096))

    def put(self, element: int, text: str) -> None:
        self.index[element] = text

    def records(self) -> Iterable[tuple[int, str]]:
        yield from self.index.items()


if __name__ == "__main__":
    DiskCache().serve()
