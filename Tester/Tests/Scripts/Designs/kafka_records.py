#!/usr/bin/env python3
"""Kafka: an offset counter per log and one key per record in lin-kv, read one at a time and never cached.

The optional argument is a deadline in seconds, after which a request fails with a timeout.
"""

import math
import sys
import time

from maelstrom import call, fetch, on, run, swap

TIMEOUT = float(sys.argv[1]) if sys.argv[1:] else math.inf


def reader():
    """Returns a function that reads lin-kv until the deadline of a request that starts now."""
    deadline = time.monotonic() + TIMEOUT

    def read(key, default=None):
        if time.monotonic() > deadline:
            raise TimeoutError("deadline exceeded")
        return fetch("lin-kv", key, default)

    return read


@on("send")
def append(body):
    read, key = reader(), body["key"]
    while True:
        offset = read(f"next/{key}", 0)
        if swap("lin-kv", f"next/{key}", offset, offset + 1):
            # Ignores the deadline, because polls would stop at the gap forever.
            call("lin-kv", "write", key=f"record/{key}/{offset}", value=body["msg"])
            return {"offset": offset}


@on("poll")
def poll(body):
    read = reader()

    def records(key, offset):
        while (message := read(f"record/{key}/{offset}")) is not None:
            yield [offset, message]
            offset += 1

    return {"msgs": {key: list(records(key, offset)) for key, offset in body["offsets"].items()}}


@on("commit_offsets")
def commit(body):
    read = reader()
    for key, offset in body["offsets"].items():
        while (old := read(f"committed/{key}", -1)) < offset:
            if swap("lin-kv", f"committed/{key}", old, offset):
                break


@on("list_committed_offsets")
def list_committed(body):
    read = reader()
    return {"offsets": {key: offset for key in body["keys"] if (offset := read(f"committed/{key}")) is not None}}


run()
