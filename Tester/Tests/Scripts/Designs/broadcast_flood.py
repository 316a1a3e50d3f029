#!/usr/bin/env python3
"""Broadcast: forwards each new value to the neighbors in the topology, and retries until each has acknowledged it."""

import sys
import threading

import maelstrom
from maelstrom import call, on, run

lock = threading.Lock()
values = set()
neighbors = []


@on("topology")
def topology(body):
    neighbors[:] = body["topology"][maelstrom.node_id]


def forward(node, value):
    call(node, "broadcast", attempts=sys.maxsize, message=value, sender=maelstrom.node_id)


@on("broadcast")
def broadcast(body):
    with lock:
        if body["message"] in values:
            return
        values.add(body["message"])
    for node in neighbors:
        if node != body.get("sender"):
            threading.Thread(target=forward, args=(node, body["message"]), daemon=True).start()


@on("read")
def read(body):
    with lock:
        return {"messages": list(values)}


run()
