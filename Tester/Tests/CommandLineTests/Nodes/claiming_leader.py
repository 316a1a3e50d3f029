#!/usr/bin/env python3
"""Echoes, and claims to lead term 1. With the argument `crash`, it exits at its third message."""

import json
import sys

print("role=leader term=1", file=sys.stderr, flush=True)
for count, line in enumerate(sys.stdin):
    if count == 2 and "crash" in sys.argv:
        sys.exit(1)
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
