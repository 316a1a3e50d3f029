#!/usr/bin/env python3
"""Counter: a CRDT without seq-kv. Each node counts its own adds, and sends that count to the others once a second."""

import collections
import threading
import time

import maelstrom
from maelstrom import on, run, send

lock = threading.Lock()
counts = collections.Counter()


@on("init")
def init(body):
    threading.Thread(target=gossip, args=[maelstrom.node_id], daemon=True).start()


def gossip(me):
    while True:
        time.sleep(1)
        for node in maelstrom.node_ids:
            if node != me:
                send(node, {"type": "merge", "node": me, "count": counts[me]})


@on("merge")
def merge(body):
    with lock:
        counts[body["node"]] = max(counts[body["node"]], body["count"])


@on("add")
def add(body):
    with lock:
        counts[maelstrom.node_id] += body["delta"]


@on("read")
def read(body):
    with lock:
        return {"value": sum(counts.values())}


run()
