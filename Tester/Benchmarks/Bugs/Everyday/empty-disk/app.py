"""The primary remembers how much it has shipped. A replica that is replaced with an empty disk never catches up.
The design promises to survive the loss of the replica's disk, but not of the primary's."""

import time

from kit import FIXED, Journal, eventually, insist, missing, read, replace, serve, spawn, submit


def primary() -> None:
    items, shipped = Journal(), int(read("/data/shipped", "0"))
    spawn(lambda: serve(add=items.add))
    while True:
        if FIXED:
            present = set(insist("replica", "all").split())
            batch = [item for item in items if item not in present]
        else:
            batch = items[shipped:]
        if batch:
            insist("replica", "add", "|".join(batch))
            shipped += len(batch)
            replace("/data/shipped", shipped)
        time.sleep(1)


def store() -> None:
    batches = Journal()
    serve(add=batches.add, all=lambda: " ".join(batches).replace("|", " "))


def operation() -> None:
    submit("primary")


def check() -> None:
    eventually("the replica catches up", lambda: missing("replica"))
