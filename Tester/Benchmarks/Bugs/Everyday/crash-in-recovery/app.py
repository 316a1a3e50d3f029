"""Recovery deletes the log before it has saved the new snapshot. A second crash, during recovery, loses data."""

import os

from kit import FIXED, Journal, eventually, missing, read, replace, serve, submit


def db() -> None:
    items = set(read("/data/snapshot").split()) | set(Journal())
    if not FIXED:
        os.unlink("/data/journal")
    replace("/data/snapshot", " ".join(sorted(items)))
    if FIXED:
        os.unlink("/data/journal")
    journal = Journal()
    serve(add=journal.add, all=lambda: " ".join([*items, *journal]))


def operation() -> None:
    submit("db")


def check() -> None:
    eventually("no acknowledged write is lost", lambda: missing("db"))
