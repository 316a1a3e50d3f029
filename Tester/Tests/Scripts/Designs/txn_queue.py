#!/usr/bin/env python3
"""Transactions: executes each one locally, and queues its writes for the other nodes, which apply them on arrival.

A queue is sent one transaction at a time. Writes have no timestamps, so the nodes need not converge.
"""

import collections
import itertools
import queue
import sys
import threading

import maelstrom
from maelstrom import call, on, run

lock = threading.Lock()
registers = {}
outboxes = []
applied = collections.Counter()  # The number of each node's last applied transaction.


@on("init")
def init(body):
    for node in maelstrom.node_ids:
        if node != maelstrom.node_id:
            outboxes.append(queue.SimpleQueue())
            threading.Thread(target=deliver, args=(node, outboxes[-1]), daemon=True).start()


def deliver(node, outbox):
    for number in itertools.count(1):
        call(node, "replicate", attempts=sys.maxsize, sender=maelstrom.node_id, number=number, writes=outbox.get())


@on("replicate")
def replicate(body):
    with lock:
        if body["number"] > applied[body["sender"]]:
            applied[body["sender"]] = body["number"]
            registers.update(body["writes"])


@on("txn")
def transact(body):
    result, writes = [], []
    with lock:
        for function, key, value in body["txn"]:
            if function == "w":
                registers[key] = value
                writes.append([key, value])
            result.append([function, key, registers.get(key)])
        if writes:
            for outbox in outboxes:
                outbox.put(writes)
    return {"txn": result}


run()
