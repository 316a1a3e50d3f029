#!/usr/bin/python3 -S
"""A counter that gossips one total and keeps the maximum, so that concurrent adds are lost."""

import json
import os
import select
import time

total, others, me, rest, due = 0, [], None, b"", 0.0


def send(node, body):
    print(json.dumps({"src": me, "dest": node, "body": body}), flush=True)


while True:
    if time.monotonic() >= due:
        due = time.monotonic() + 0.5
        for node in others:
            send(node, {"type": "total", "total": total})
    if not select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        continue
    *lines, rest = (rest + (os.read(0, 65536) or os._exit(0))).split(b"\n")
    for message in map(json.loads, lines):
        me, body = message["dest"], message["body"]
        if body["type"] == "total":
            total = max(total, body["total"])
            continue
        if body["type"] == "init":
            others = [node for node in body["node_ids"] if node != me]
        total += body.get("delta", 0)
        reply = {"value": total} if body["type"] == "read" else {}
        send(message["src"], {**reply, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
