#!/usr/bin/env python3
"""A node that is odd in the way that its argument names."""
import json
import sys

mode = sys.argv[1]
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    request = message["body"]
    reply = {"type": request["type"] + "_ok"}
    behind = ""
    if "echo" in request:
        reply["echo"] = request["echo"]
    if request["type"] == "init":
        pass
    elif mode == "refuses" or mode == "needs-id" and "id" not in message:
        reply = {"type": "error", "code": 10, "text": "no"}
    elif mode == "forgets":
        reply["txn"] = request["txn"]
    elif mode == "null-id":
        reply["msg_id"] = None
    elif mode == "text-behind":
        behind = " sent"
    elif mode == "blank-line" and number == 5:
        behind = "\n"
    elif mode == "own-line" and number == 5:
        behind = "\ncache warm" if message["dest"] == "n0" else "\nlease lost"
    elif mode == "creates-key":
        cas = {"type": "cas", "key": number, "to": 1, "create_if_not_exists": True}
        print(json.dumps({"src": message["dest"], "dest": "lin-kv", "body": cas}), flush=True)
        assert json.loads(sys.stdin.readline())["body"]["type"] == "cas_ok"
    reply["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}) + behind, flush=True)
