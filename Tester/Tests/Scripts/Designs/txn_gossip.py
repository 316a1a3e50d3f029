#!/usr/bin/env python3
"""Transactions: executes each one locally, and sends all registers to the other nodes once a second.

The write with the highest Lamport timestamp wins.
"""

import threading
import time

import maelstrom
from maelstrom import on, run, send

lock = threading.Lock()
clock = 0
registers = {}
stamps = {}


@on("init")
def init(body):
    threading.Thread(target=gossip, daemon=True).start()


def gossip():
    while True:
        time.sleep(1)
        with lock:
            state = [[key, value, stamps[key]] for key, value in registers.items()]
        for node in maelstrom.node_ids:
            if node != maelstrom.node_id:
                send(node, {"type": "merge", "state": state})


@on("merge")
def merge(body):
    global clock
    with lock:
        for key, value, stamp in body["state"]:
            clock = max(clock, stamp[0])
            if key not in stamps or stamps[key] < stamp:
                registers[key], stamps[key] = value, stamp


@on("txn")
def transact(body):
    global clock
    result = []
    with lock:
        clock += 1
        for function, key, value in body["txn"]:
            if function == "w":
                registers[key], stamps[key] = value, [clock, maelstrom.node_id]
            result.append([function, key, registers.get(key)])
    return {"txn": result}


run()
