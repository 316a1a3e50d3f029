#!/usr/bin/env python3
"""Broadcast: all values go through the first node. Each link carries one batch at a time, until it is acknowledged."""

import contextlib
import threading
import time

import maelstrom
from maelstrom import call, on, run

lock = threading.Lock()
values = set()
unacknowledged = {}  # The values that each neighbor may lack.


@on("init")
def init(body):
    hub, *others = maelstrom.node_ids
    with lock:
        for node in others if maelstrom.node_id == hub else [hub]:
            unacknowledged[node] = set()
            threading.Thread(target=send_batches, args=[node], daemon=True).start()


def send_batches(node):
    while True:
        time.sleep(0.2)
        with lock:
            batch = list(unacknowledged[node])
        if batch:
            with contextlib.suppress(TimeoutError):
                call(node, "gossip", messages=batch)
                with lock:
                    unacknowledged[node].difference_update(batch)


def learn(messages):
    with lock:
        new = set(messages) - values
        values.update(new)
        for lacking in unacknowledged.values():
            lacking.update(new)


@on("read")
def read(body):
    with lock:
        return {"messages": list(values)}


on("topology")(lambda body: None)
on("broadcast")(lambda body: learn([body["message"]]))
on("gossip")(lambda body: learn(body["messages"]))
run()
