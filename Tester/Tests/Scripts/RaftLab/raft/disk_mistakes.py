"""The planted bugs in how a node writes its files. Each class replaces a part of the runtime."""

from __future__ import annotations

import json
import os

from .node import Node

TYPE_CHECKING = False
if TYPE_CHECKING:
    from runtime import Body, Runtime


def write(path: str, value: object, flags: int = os.O_TRUNC, syncs: bool = True) -> None:
    file = os.open(path, os.O_WRONLY | os.O_CREAT | flags, 0o644)
    os.write(file, json.dumps(value).encode() + b"\n")
    if syncs:
        os.fsync(file)
    os.close(file)


def sync_directory(directory: str) -> None:
    parent = os.open(directory, os.O_RDONLY)
    os.fsync(parent)
    os.close(parent)


def replace(directory: str, name: str, value: object, flags: int = os.O_TRUNC, syncs: bool = True) -> None:
    write(f"{directory}/{name}.new", value, flags, syncs)
    os.replace(f"{directory}/{name}.new", f"{directory}/{name}.json")
    sync_directory(directory)


class _OwnFiles(Node):
    """A node that stores its state with its method `save`."""

    def __init__(self, runtime: Runtime) -> None:
        runtime._replace_state_file = self.save
        super().__init__(runtime)


# Step 5


class SendBeforeStore(Node):
    def __init__(self, runtime: Runtime) -> None:
        flush = runtime._flush

        def send_first() -> None:
            os.write(1, "".join(runtime._outbox).encode())
            runtime._outbox = []
            flush()

        runtime._flush = send_first
        super().__init__(runtime)


class StoreLast(Node):
    def __init__(self, runtime: Runtime) -> None:
        flush = runtime._flush

        def store_last() -> None:
            state, runtime._unstored = runtime._unstored, None
            flush()
            runtime._unstored = state
            flush()

        runtime._flush = store_last
        super().__init__(runtime)


class OverwritesInPlace(_OwnFiles):
    def save(self, directory: str, state: Body) -> None:
        write(f"{directory}/state.json", state)


class NoFileSync(_OwnFiles):
    def save(self, directory: str, state: Body) -> None:
        replace(directory, "state", state, syncs=False)


class NoDirectorySync(_OwnFiles):
    def save(self, directory: str, state: Body) -> None:
        write(f"{directory}/state.new", state)
        os.replace(f"{directory}/state.new", f"{directory}/state.json")


class LeftoverFileKept(_OwnFiles):
    def save(self, directory: str, state: Body) -> None:
        replace(directory, "state", state, os.O_EXCL)


class TornRecordRead(_OwnFiles):
    def __init__(self, runtime: Runtime) -> None:
        self.path = f"{runtime._directory}/records"
        runtime.load = self.load
        super().__init__(runtime)

    def load(self) -> Body | None:
        with open(self.path, "a+b") as file:
            sync_directory(os.path.dirname(self.path))
            file.seek(0)
            records = file.readlines()
        return json.loads(records[-1]) if records else None

    def save(self, directory: str, state: Body) -> None:
        write(self.path, state, os.O_APPEND)


class LogSavedByLength(_OwnFiles):
    """Skips the write if the term, the vote and the log's length are unchanged. The next write stores everything."""

    stored_summary = None

    def save(self, directory: str, state: Body) -> None:
        summary = (self.term, self.vote, self.log.base, self.log.last)
        if summary != self.stored_summary:
            self.stored_summary = summary
            replace(directory, "state", state)


# Step 6


class SnapshotInSecondFile(_OwnFiles):
    stored_base = 0

    def save(self, directory: str, state: Body) -> None:
        replace(directory, "state", {**state, "log": {**state["log"], "snapshot": None}})
        if self.stored_base != self.log.base:
            self.stored_base = self.log.base
            replace(directory, "snapshot", self.log.snapshot)

    def restore(self, stored: Body) -> None:
        super().restore(stored)
        self.stored_base = self.log.base
        if os.path.exists(path := f"{self.runtime._directory}/snapshot.json"):
            with open(path, "rb") as file:
                self.log.snapshot = json.load(file)


class InstalledDataNotSaved(_OwnFiles):
    """Stores an installed snapshot's index with the data of its own last snapshot, until it takes the next one."""

    own_snapshot = None

    def take_snapshot(self) -> None:
        super().take_snapshot()
        self.own_snapshot = self.log.snapshot

    def restore(self, stored: Body) -> None:
        super().restore(stored)
        self.own_snapshot = self.log.snapshot

    def save(self, directory: str, state: Body) -> None:
        replace(directory, "state", {**state, "log": {**state["log"], "snapshot": self.own_snapshot}})
