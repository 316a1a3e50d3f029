#!/usr/bin/env python3
"""A node for the workload txn-rw-register, which answers in any partition.

A transaction is executed at once on this node's registers. What it writes is told to each other node until that one
answers. Of two writes to a register the one with the later stamp wins on every node. A stamp is later than all that the
transaction has read, so transactions are read-committed. With a directory as its argument the node keeps a journal there;
without, a killed node forgets.
"""
import threading
import time

import maelstrom
from maelstrom import call, on, remember, remembered, run

state = threading.Lock()
clock = 0
registers = {}  # For each key, the stamp and the value of its latest write.
untold = {}  # For each other node, the writes of each transaction that it is not known to have.


def apply(stamp, writes):
    global clock
    clock = max(clock, stamp[0])
    for key, value in writes:
        if key not in registers or registers[key][0] < stamp:
            registers[key] = (stamp, value)


def tell(other):
    while True:
        time.sleep(0.1)
        with state:
            transactions = list(untold[other])
        if transactions:
            try:
                call(other, "merge", transactions=transactions)
                with state:
                    del untold[other][:len(transactions)]
            except TimeoutError:
                pass


@on("init")
def start(body):
    transactions = remembered()
    for stamp, writes in transactions:
        apply(stamp, writes)
    for other in maelstrom.node_ids:
        if other != maelstrom.node_id:
            untold[other] = list(transactions)
            threading.Thread(target=tell, args=[other], daemon=True).start()


@on("txn")
def transact(body):
    with state:
        stamp = [clock + 1, maelstrom.node_id]
        result, writes = [], {}
        for function, key, value in body["txn"]:
            if function == "w":
                writes[key] = value
            else:
                value = writes.get(key, registers.get(key, (None, None))[1])
            result.append([function, key, value])
        if writes:
            transaction = [stamp, list(writes.items())]
            remember(transaction)
            apply(*transaction)
            for transactions in untold.values():
                transactions.append(transaction)
        return {"txn": result}


@on("merge")
def merge(body):
    with state:
        for transaction in body["transactions"]:
            remember(transaction)
            apply(*transaction)


run()
