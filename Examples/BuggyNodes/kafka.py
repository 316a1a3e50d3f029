#!/usr/bin/env python3
"""A wrong node for the workload kafka: each node counts the offsets of a key by itself, so two records get the same."""
import json
import sys

node_id, peers = None, []
logs = {}  # For each key, the record at each offset.
committed = {}  # For each key, the largest offset that a client has processed.


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def store(key, offset, value):
    logs.setdefault(key, {})[offset] = value
    print(f"key {key}: {records(key, 0)}", file=sys.stderr, flush=True)


def append(key, value):
    offset = max(logs.get(key, {}), default=-1) + 1
    store(key, offset, value)
    for peer in peers:
        send(peer, {"type": "record", "key": key, "offset": offset, "msg": value})
    return offset


def records(key, first):
    return [[offset, value] for offset, value in sorted(logs.get(key, {}).items()) if offset >= first]


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    kind, reply = body["type"], {}
    if kind == "init":
        node_id = body["node_id"]
        peers = [peer for peer in body["node_ids"] if peer != node_id]
    elif kind == "send":
        reply = {"offset": append(body["key"], body["msg"])}
    elif kind == "record":
        store(body["key"], body["offset"], body["msg"])
    elif kind == "poll":
        reply = {"msgs": {key: records(key, first) for key, first in body["offsets"].items()}}
    elif kind == "commit_offsets":
        for key, offset in body["offsets"].items():
            committed[key] = max(committed.get(key, 0), offset)
    elif kind == "list_committed_offsets":
        reply = {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}
    if "msg_id" in body:
        send(message["src"], {"type": kind + "_ok", "in_reply_to": body["msg_id"], **reply})
