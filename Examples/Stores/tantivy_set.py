#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in Tantivy, a search index. It merges its segments in the background."""

from collections.abc import Iterable
from pathlib import Path

import tantivy
from embedded import Store


class Tantivy(Store):
    def open(self, directory: Path) -> None:
        schema = tantivy.SchemaBuilder()
        schema.add_integer_field("element", stored=True)
        schema.add_bytes_field("text", stored=True)
        self.index = tantivy.Index(schema.build(), str(directory))
        self.index.config_reader("manual")
        self.writer = self.index.writer(heap_size=15_000_000, num_threads=1)

    def put(self, element: int, text: str) -> None:
        self.writer.add_document(tantivy.Document(element=element, text=text.encode()))
        self.writer.commit()

    def records(self) -> Iterable[tuple[int, str]]:
        self.index.reload()
        searcher = self.index.searcher()
        for _, address in searcher.search(tantivy.Query.all_query(), searcher.num_docs + 1).hits:
            document = searcher.doc(address)
            yield document["element"][0], bytes(document["text"][0]).decode()


if __name__ == "__main__":
    Tantivy().serve()
