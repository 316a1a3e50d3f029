#!/usr/bin/env python3
"""A wrong node for the workload lin-kv: a read is answered from the node's own copy, which may be old.

The last node decides the order of all writes: the others forward theirs to it, and it tells them what it has written.
"""
import json
import sys

node_id, nodes = None, []
copy = {}  # What this node knows of each key.
executed = set()  # On the last node: the forwarded requests, each as its client and its number. One may arrive twice.
waiting = set()  # On the others: the forwarded requests without an answer.
missing = {"type": "error", "code": 20, "text": "no such key"}


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def keep(key, value):
    copy[key] = value
    print(f"key {key} is {value}", file=sys.stderr, flush=True)


def change(body):
    """Executes a write or a compare-and-set on the last node. Returns the reply's body."""
    key = str(body["key"])
    if body["type"] == "cas":
        if key not in copy:
            return missing
        if copy[key] != body["from"]:
            return {"type": "error", "code": 22, "text": f"the value is {copy[key]}"}
    keep(key, body["to"] if body["type"] == "cas" else body["value"])
    for peer in nodes[:-1]:
        send(peer, {"type": "update", "key": key, "value": copy[key]})
    return {"type": body["type"] + "_ok"}


for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    kind, reply = body["type"], None
    if kind == "init":
        node_id, nodes = body["node_id"], body["node_ids"]
        reply = {"type": "init_ok"}
    elif kind == "read":
        known = str(body["key"]) in copy
        reply = {"type": "read_ok", "value": copy[str(body["key"])]} if known else missing
    elif kind in ("write", "cas") and node_id == nodes[-1]:
        reply = change(body)
    elif kind in ("write", "cas"):
        waiting.add((source, body["msg_id"]))
        send(nodes[-1], {"type": "forward", "client": source, "request": body})
    elif kind == "forward" and (request := (body["client"], body["request"]["msg_id"])) not in executed:
        executed.add(request)
        answer = {**change(body["request"]), "in_reply_to": body["request"]["msg_id"]}
        send(source, {"type": "answer", "client": body["client"], "answer": answer})
    elif kind == "answer" and (request := (body["client"], body["answer"]["in_reply_to"])) in waiting:
        waiting.remove(request)
        send(body["client"], body["answer"])
    elif kind == "update":
        keep(body["key"], body["value"])
    if reply:
        send(source, {**reply, "in_reply_to": body["msg_id"]})
