#!/usr/bin/env python3
"""A node for the workloads g-counter and pn-counter.

Each node keeps its own sum in the service seq-kv, under its name, where no other node writes. An add is answered when it is
stored. A read asks for the sums of all nodes.
"""
import uuid

import maelstrom
from maelstrom import call, current, for_each, on, run, update


@on("add")
def add(body):
    update("seq-kv", maelstrom.node_id, lambda total: total + body["delta"], initial=0)


@on("read")
def read(body):
    # seq-kv may answer with an old state, but not one from before this node's latest write of a new value.
    call("seq-kv", "write", attempts=5, key=f"reader {maelstrom.node_id}", value=str(uuid.uuid4()))
    sums = for_each(maelstrom.node_ids, lambda node: current("seq-kv", node, initial=0))
    return {"value": sum(sums.values())}


run()
