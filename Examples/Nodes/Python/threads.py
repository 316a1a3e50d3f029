#!/usr/bin/env python3
"""A node for the workloads echo and broadcast, with a thread for the gossip.

A value is sent to each neighbour again and again until the neighbour acknowledges it, so lost messages, partitions and
pauses delay values and do not lose them. The neighbours are those of the topology; before it comes, all other nodes.

With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
"""
import contextlib
import json
import os
import random
import sys
import threading
import time


def open_journal():
    """Returns the file of the values, whose writes are synced, and the values that it has."""
    if not sys.argv[1:]:
        return open(os.devnull, "w"), set()
    file = open(os.open(os.path.join(sys.argv[1], "values"), os.O_RDWR | os.O_CREAT | os.O_SYNC, 0o644), "r+")
    os.fsync(os.open(sys.argv[1], os.O_RDONLY))  # The file's name.
    text, found = file.read(), set()
    file.seek(0)
    print(text, file=file, flush=True)  # After a failed sync, what is read may not be on the disk: write it again.
    for line in text.split("\n"):
        with contextlib.suppress(ValueError):  # A loss of power may have torn a line.
            found.update(json.loads(line))
    return file, found


state = threading.Lock()
output = threading.Lock()
node_id = None
journal, values = open_journal()
unacknowledged = {}  # For each neighbour, the values that it is not known to have.


def send(dest, body):
    line = json.dumps({"src": node_id, "dest": dest, "body": body})
    with output:
        print(line, flush=True)


def gossip():
    while True:
        time.sleep(random.uniform(0.2, 0.3))
        with state:
            missing = {node: sorted(messages) for node, messages in unacknowledged.items() if messages}
        for node, messages in missing.items():
            send(node, {"type": "gossip", "messages": messages})


def start(body):
    global node_id
    node_id = body["node_id"]
    set_neighbours(node for node in body["node_ids"] if node != node_id)
    threading.Thread(target=gossip, daemon=True).start()


def set_neighbours(nodes):
    unacknowledged.clear()
    unacknowledged.update((node, set(values)) for node in nodes)


def learn(messages):
    new = set(messages) - values
    if new:
        print(json.dumps(list(new)), file=journal, flush=True)
    values.update(new)
    for lacking in unacknowledged.values():
        lacking.update(new)


def acknowledge(node, messages):
    unacknowledged.get(node, set()).difference_update(messages)


def handle(source, body):
    """Returns what the reply has beside its type."""
    kind = body["type"]
    if kind == "init":
        start(body)
    elif kind == "topology":
        set_neighbours(body["topology"][node_id])
    elif kind == "echo":
        return {"echo": body["echo"]}
    elif kind == "broadcast":
        learn([body["message"]])
    elif kind == "read":
        return {"messages": sorted(values)}
    elif kind == "gossip":
        learn(body["messages"])
        acknowledge(source, body["messages"])
        send(source, {"type": "gossip_ok", "messages": body["messages"]})
    elif kind == "gossip_ok":
        acknowledge(source, body["messages"])
    return {}


for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    with state:
        reply = handle(source, body)
    if "msg_id" in body:
        send(source, {**reply, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
