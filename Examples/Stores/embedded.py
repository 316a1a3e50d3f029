# mypy: disable-error-code="import-not-found", allow-subclassing-any
"""What the adapters share: the workload g-set on one node, whose store is a library."""

import os
import sys
import threading
import traceback
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "Servers"))
from server import Adapter, log

# A short test adds about 40 elements, and must reach several compactions.
COMPACTION_INTERVAL = 10


def text_of(element: int) -> str:
    """Returns up to about 6 KB that only this element has, so that a record can span pages and its damage shows."""
    return f"<{element}>" * (1 + element % 5 * 400)


class Store(Adapter, ABC):
    """Stores each element with a text. Requests run one at a time."""

    _lock = threading.Lock()

    @abstractmethod
    def open(self, directory: Path) -> None:
        """Creates the store, or recovers it after a crash."""

    @abstractmethod
    def put(self, element: int, text: str) -> None:
        """Commits a record, as durably as the store can."""

    @abstractmethod
    def records(self) -> Iterable[tuple[int, str]]:
        """Returns each element with its text."""

    def compact(self) -> None:
        """Runs the store's compaction or checkpoint, if it has one."""

    def start(self) -> None:
        if len(self.names) != 1:
            raise ValueError("The store does not replicate. Give --node-count 1.")
        with self._access():
            self.open(Path(self.directory))

    def add(self, request: dict[str, int]) -> None:
        element = request["element"]
        with self._access():
            self.put(element, text_of(element))
            if element % COMPACTION_INTERVAL == COMPACTION_INTERVAL - 1:
                self.compact()

    def read(self, request: object) -> dict[str, list[int]]:
        """Leaves out damaged records, so that the checker finds them lost."""
        elements = []
        with self._access():
            for element, text in self.records():
                if text == text_of(element):
                    elements.append(element)
                else:
                    log(f"The record of {element} is damaged: {text!r:.40}")
        return {"value": sorted(elements)}

    @contextmanager
    def _access(self) -> Iterator[None]:
        """Ends the node after an error, because a store's state in memory is then unknown."""
        with self._lock:
            try:
                yield
            except BaseException:  # A panic in a Rust library is no Exception.
                traceback.print_exc()
                os._exit(1)
