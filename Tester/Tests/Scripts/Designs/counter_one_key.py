#!/usr/bin/env python3
"""Counter: all nodes update one key of seq-kv with compare-and-set, and retry without a pause."""

import uuid

from maelstrom import call, fetch, on, run, swap


@on("add")
def add(body):
    while True:
        total = fetch("seq-kv", "total", 0)
        if swap("seq-kv", "total", total, total + body["delta"]):
            return


@on("read")
def read(body):
    # seq-kv may return an old state, but not one from before this write.
    call("seq-kv", "write", key="barrier", value=str(uuid.uuid4()))
    return {"value": fetch("seq-kv", "total", 0)}


run()
