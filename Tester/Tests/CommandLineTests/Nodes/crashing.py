#!/usr/bin/python3 -S
"""An echo node with a log that it never syncs: crashing.py DIRECTORY BUG.

n1 cannot start again with `lock`, or with `empty` if its log was lost. With `errors`, a failed fsync ends any node.
"""
import json
import os
import sys

path, bug = f"{sys.argv[1]}/log", sys.argv[2]
size = os.path.getsize(path) if os.path.exists(path) else None
log = open(path, "a")
os.fsync(os.open(sys.argv[1], os.O_RDONLY))

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body.get("node_id") == "n1" and size is not None and (bug == "lock" or bug == "empty" and size == 0):
        sys.exit("cannot open the log")
    if "echo" in body:
        print("a request", file=log, flush=True)
    if bug == "errors":
        os.fsync(log.fileno())
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
