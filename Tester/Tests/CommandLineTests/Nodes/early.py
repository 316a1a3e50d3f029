#!/usr/bin/python3 -S
"""A set that acknowledges a value one system call before it writes the value: early.py DIRECTORY."""
import json
import os
import sys

os.chdir(sys.argv[1])
log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
values = [int(value) for value in os.read(log, 1 << 20).split()]

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "read":
        reply["value"] = values
    os.write(1, json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}).encode() + b"\n")
    if body["type"] == "add":
        values.append(body["element"])
        os.write(log, b"%d\n" % body["element"])
