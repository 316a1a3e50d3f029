#!/usr/bin/env python3
"""Nodes whose messages have small numbers that are not values: numbered.py STYLE BUG FIRST WORKLOAD.

Those numbers start at FIRST. With a large one they cannot be taken for values, and the run is otherwise the same.
The bug `once` sends each update once, `deaf` also ignores every third one, and `mute` does not send every third one.
"""
import json
import sys

style, bug, first, workload = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4]
me, nodes, values, logs, commits = "", [], [], {}, {}
counts, heard = {}, 0

# How an update is written, from its value and its number, and how the values are read from a message.
SETS = {
    "field": (lambda v, n: {"value": v, "seq": n}, lambda b: [b["value"]]),
    "objects": (lambda v, n: {"updates": [{"seq": n, "value": v}]}, lambda b: [u["value"] for u in b["updates"]]),
    "tuples": (lambda v, n: {"updates": [[n, v]]}, lambda b: [u[1] for u in b["updates"]]),
    "reversed": (lambda v, n: {"update": [v, n]}, lambda b: b["update"][:1]),
    "headed": (lambda v, n: {"run": [first + nodes.index(me), n] + [v] * (1 + v % 3)}, lambda b: b["run"][2:]),
    "tagged": (lambda v, n: {"parts": [["seq", n], ["add", v]]}, lambda b: [b["parts"][1][1]]),
    "vector": (lambda v, n: {"values": [v], "clock": [first + counts[p] for p in nodes]}, lambda b: b["values"]),
    "clock": (lambda v, n: {"values": [v], "clock": {p: first + counts[p] for p in nodes}}, lambda b: b["values"]),
    "acks": (lambda v, n: {"values": [v], "id": n}, lambda b: b["values"]),
    "terms": (lambda v, n: {"log": [{"term": first + 4, "hops": first + v % 7, "v": v}]}, lambda b: [b["log"][0]["v"]]),
    "keys": (lambda v, n: {"set": {v: n}}, lambda b: [int(v) for v in b["set"]]),
    "by-seq": (lambda v, n: {"log": {n: v}}, lambda b: list(b["log"].values())),
    "strings": (lambda v, n: {"update": [str(n), str(v)]}, lambda b: [int(b["update"][1])]),
    "mixed": (lambda v, n: {"flat": [n, v] * (1 + v % 3)}, lambda b: b["flat"][1::2]),
    "encoded": (lambda v, n: {"updates": [[n, f"v{v}"]]}, lambda b: [int(b["updates"][0][1][1:])]),
}
LOGS = {
    "field": (lambda k, o, v: {"key": k, "offset": o, "msg": v}, lambda b: (b["key"], b["offset"], b["msg"])),
    "tuples": (lambda k, o, v: {"records": [[k, o, v]]}, lambda b: b["records"][0]),
    "keys": (lambda k, o, v: {"logs": {k: [[o, v]]}}, lambda b: [(k, *r[0]) for k, r in b["logs"].items()][0]),
    "vector": (
        lambda k, o, v: {"record": [k, o, v], "ends": {key: first + len(log) - 1 for key, log in logs.items()}},
        lambda b: b["record"],
    ),
}


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def spread(fields):
    counts[me] += 1
    for peer in nodes:
        if peer != me and (bug != "mute" or counts[me] % 3):
            send(peer, type="gossip", **fields)


def take(source, body):
    global heard
    heard += 1
    counts[source] += 1
    if style == "acks":
        send(source, type="ack", ids=list(range(first, body["id"] + 1))[-3:])
    if bug == "deaf" and heard % 3 == 0:
        return
    if workload == "kafka":
        key, offset, value = LOGS[style][1](body)
        logs.setdefault(key, {})[offset - first] = value
    else:
        values.extend(SETS[style][1](body))


for message in map(json.loads, sys.stdin):
    body = message["body"]
    kind, reply = body["type"], {}
    if kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
        counts = dict.fromkeys(nodes, 0)
    elif kind in ("broadcast", "add"):
        values.append(body.get("message", body.get("element")))
        spread(SETS[style][0](values[-1], first + counts[me]))
    elif kind == "gossip":
        take(message["src"], body)
    elif kind == "read":
        reply = {"value" if workload == "g-set" else "messages": sorted(set(values))}
    elif kind == "send":
        # Clients number the records of a key, so all nodes agree on this offset.
        key, offset = body["key"], body["msg"] + 1
        logs.setdefault(key, {})[offset] = body["msg"]
        spread(LOGS[style][0](key, first + offset, body["msg"]))
        reply = {"offset": offset}
    elif kind == "poll":
        asked = body["offsets"].items()
        reply = {"msgs": {k: [r for r in sorted(logs.get(k, {}).items()) if r[0] >= start] for k, start in asked}}
    elif kind == "commit_offsets":
        commits.update(body["offsets"])
    elif kind == "list_committed_offsets":
        reply = {"offsets": {key: commits[key] for key in body["keys"] if key in commits}}
    if "msg_id" in body:
        send(message["src"], type=kind + "_ok", in_reply_to=body["msg_id"], **reply)
