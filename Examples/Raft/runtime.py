"""The event loop of a Raft node: messages, one timer, a state file and state lines.

`store`, `log_state` and `send` take effect after your handler returns, and always in that order. So no message leaves
the node before the state that it depends on is on disk.

A test starts hundreds of processes, so this file avoids modules that are slow to import, such as `typing` and `random`.
"""

from __future__ import annotations

import json
import os
import select
import sys
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any, Protocol

    Body = dict[str, Any]

    class Handler(Protocol):
        def on_message(self, src: str, body: Body) -> None: ...

        def on_timer(self) -> None: ...


encode = json.JSONEncoder(separators=(",", ":")).encode


class Runtime:
    """A node's configuration, and its access to the network, the clock and the disk. All times are in seconds."""

    def __init__(self, init: Body, directory: str | None) -> None:
        self.node_id: str = init["node_id"]
        self.peers: list[str] = [node for node in init["node_ids"] if node != self.node_id]
        self.election_timeout: float = init.get("election_timeout_ms", 300) / 1000
        # The number of applied entries between two snapshots, or None if the test needs no snapshots.
        self.snapshot_entries: int | None = init.get("snapshot_entries")
        self._directory = directory
        self._deadline: float | None = None
        self._unstored: Body | None = None
        self._last_line = ""
        self._lines: list[str] = []
        self._outbox: list[str] = []

    def now(self) -> float:
        return time.monotonic()

    def random(self, low: float, high: float) -> float:
        """Returns a random number between `low` and `high`. In a simulation, the seed determines the number."""
        return low + (high - low) * int.from_bytes(os.urandom(4), "big") / 2**32

    def set_timer(self, delay: float) -> None:
        """Schedules one call of `on_timer`, and cancels the call that was scheduled before."""
        self._deadline = self.now() + delay

    def send(self, dest: str, body: Body) -> None:
        """Sends a message to a node or a client. The body needs a `type`."""
        self._outbox.append(encode({"src": self.node_id, "dest": dest, "body": body}) + "\n")

    def log_state(self, **fields: object) -> None:
        """Prints a state line, such as `role=follower term=0 vote=-`, unless it equals the last one. None prints as `-`."""
        line = " ".join(f"{name}={'-' if value is None else value}" for name, value in fields.items()) + "\n"
        if line != self._last_line:
            self._last_line = line
            self._lines.append(line)

    def store(self, state: Body) -> None:
        """Replaces the state on disk, atomically and durably. Does nothing if the node has no directory."""
        self._unstored = state

    def load(self) -> Body | None:
        """Returns the state on disk, or None at the first start. JSON turns tuples into lists, and keys into strings."""
        if self._directory is None:
            return None
        try:
            with open(f"{self._directory}/state.json", "rb") as file:
                state: Body = json.load(file)
        except FileNotFoundError:
            return None
        return state

    def sync(self, descriptor: int) -> None:
        """Waits until a file or a directory would survive a power loss."""
        os.fsync(descriptor)

    def _replace_state_file(self, directory: str, state: Body) -> None:
        # A power loss can tear a write, so the old file stays in place until the new file is complete.
        file = os.open(f"{directory}/state.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
        _write(file, encode(state))
        self.sync(file)
        os.close(file)
        os.replace(f"{directory}/state.new", f"{directory}/state.json")
        parent = os.open(directory, os.O_RDONLY)
        self.sync(parent)
        os.close(parent)

    def _flush(self) -> None:
        if self._unstored is not None and self._directory is not None:
            self._replace_state_file(self._directory, self._unstored)
        _write(sys.stderr.fileno(), "".join(self._lines))
        _write(sys.stdout.fileno(), "".join(self._outbox))
        self._unstored, self._lines, self._outbox = None, [], []

    def _serve(self, node: Handler, inbox: _Inbox) -> None:
        while True:
            self._flush()
            timeout = None if self._deadline is None else max(0, self._deadline - self.now())
            # Messages that arrive together share one write to the disk.
            inbox.wait(timeout)
            while message := inbox.take():
                node.on_message(message["src"], message["body"])
            if self._deadline is not None and self._deadline <= self.now():
                self._deadline = None
                node.on_timer()


class _Inbox:
    """The messages on standard input. The process exits when the input ends."""

    def __init__(self) -> None:
        self._lines: list[bytes] = []
        self._partial_line = b""

    def wait(self, timeout: float | None) -> None:
        if self._lines or not select.select([sys.stdin], [], [], timeout)[0]:
            return
        data = os.read(sys.stdin.fileno(), 1 << 16)
        if not data:
            sys.exit()
        *self._lines, self._partial_line = (self._partial_line + data).split(b"\n")

    def take(self) -> Body | None:
        return json.loads(self._lines.pop(0).decode()) if self._lines else None


def _write(descriptor: int, text: str) -> None:
    data = text.encode()
    while data:
        data = data[os.write(descriptor, data) :]


def run(make_node: Callable[[Runtime], Handler], directory: str | None = None) -> None:
    """Waits for `init`, creates the node, and calls its handlers until the input ends."""
    inbox = _Inbox()
    message = None
    # After a restart, messages from other nodes can arrive before `init`. Raft tolerates their loss.
    while message is None or message["body"]["type"] != "init":
        inbox.wait(None)
        message = inbox.take()
    runtime = Runtime(message["body"], directory)
    runtime.send(message["src"], {"type": "init_ok", "in_reply_to": message["body"]["msg_id"]})
    runtime._serve(make_node(runtime), inbox)
