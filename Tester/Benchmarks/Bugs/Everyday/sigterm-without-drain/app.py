"""On SIGTERM the consumer commits the offset that it has fetched, without finishing the batch. SIGKILL is safe."""

import sys
import time

from kit import FIXED, eventually, insist, missing, read, replace, serve, spawn, submit
from kit import store as store  # The command of two services.


def consumer() -> None:
    import _signal  # type: ignore[import-not-found]

    _signal.signal(_signal.SIGTERM, lambda *_: sys.exit(0))
    spawn(serve)
    position = int(read("/data/offset", "0"))
    try:
        while True:
            batch = insist("topic", "after", position).split()
            position += len(batch)
            for item in batch:
                insist("store", "add", item)
            if batch:
                replace("/data/offset", position)
            else:
                time.sleep(1)
    finally:
        if not FIXED:
            replace("/data/offset", position)


def operation() -> None:
    submit("topic")


def check() -> None:
    eventually("every message is processed", lambda: missing("store"))
