#!/usr/bin/env python3
"""Broadcast: sends a client's value to all nodes once. To repair losses, it periodically sends all values to a few."""

import random
import threading
import time

import maelstrom
from maelstrom import on, run, send

lock = threading.Lock()
values = set()
peers = []


@on("init")
def init(body):
    peers.extend(node for node in maelstrom.node_ids if node != maelstrom.node_id)
    threading.Thread(target=repair, daemon=True).start()


def repair():
    while True:
        time.sleep(1)
        with lock:
            messages = list(values)
        for node in random.sample(peers, min(3, len(peers))):
            send(node, {"type": "gossip", "messages": messages})


@on("broadcast")
def broadcast(body):
    with lock:
        values.add(body["message"])
    for node in peers:
        send(node, {"type": "gossip", "messages": [body["message"]]})


@on("gossip")
def gossip(body):
    with lock:
        values.update(body["messages"])


@on("read")
def read(body):
    with lock:
        return {"messages": list(values)}


on("topology")(lambda body: None)
run()
