#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in Xapian, a search index. It reuses its blocks, and compacts only into a new database."""

from collections.abc import Iterable
from pathlib import Path

import xapian
from embedded import Store


class Xapian(Store):
    def open(self, directory: Path) -> None:
        self.database = xapian.WritableDatabase(str(directory), xapian.DB_CREATE_OR_OPEN)

    def put(self, element: int, text: str) -> None:
        document = xapian.Document()
        document.set_data(text)
        self.database.replace_document(element + 1, document)
        self.database.commit()

    def records(self) -> Iterable[tuple[int, str]]:
        for posting in self.database.postlist(""):
            yield posting.docid - 1, self.database.get_document(posting.docid).get_data().decode()


if __name__ == "__main__":
    Xapian().serve()
