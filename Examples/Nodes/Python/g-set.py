#!/usr/bin/env python3
"""A node for the workload g-set: a set that only grows.

Each node tells each other one the elements that it is not known to have, until it answers. So lost messages and partitions
delay elements and lose none. With a directory as its argument the node keeps a journal there; without, a killed node forgets.
"""
import random
import threading
import time

import maelstrom
from maelstrom import call, on, remember, remembered, run

state = threading.Lock()
elements = set()


def learn(values):
    with state:
        if new := set(values) - elements:
            remember(sorted(new))
            elements.update(new)


def tell(other):
    confirmed = set()
    while True:
        time.sleep(random.uniform(0.2, 0.3))
        with state:
            missing = elements - confirmed
        if missing:
            try:
                call(other, "merge", elements=sorted(missing))
                confirmed |= missing
            except TimeoutError:
                pass


@on("init")
def start(body):
    for new in remembered():
        elements.update(new)
    for other in maelstrom.node_ids:
        if other != maelstrom.node_id:
            threading.Thread(target=tell, args=[other], daemon=True).start()


@on("add")
def add(body):
    learn([body["element"]])


@on("merge")
def merge(body):
    learn(body["elements"])


@on("read")
def read(body):
    with state:
        return {"value": sorted(elements)}


run()
