#!/usr/bin/python3
"""A node of echo that writes assertions as an SDK does. It has a mistake if it gets as many requests as its argument says."""
import json
import os
import sys

limit = int(sys.argv[1])
lines = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a", buffering=1)


def write(kind, message, condition, **details):
    entry = {"assert_type": kind, "id": message, "message": message, "must_hit": True, "hit": condition is not None}
    entry.update(condition=bool(condition), details=details, location={"file": "a node.py", "begin_line": 7})
    print(json.dumps({"antithesis_assert": entry}), file=lines)


write("sometimes", "never \x01<so>", None)
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    write("always", "few requests", count < limit, count=count)
    number = {"guidance_type": "numeric", "id": "requests", "maximize": True, "hit": True}
    print(json.dumps({"antithesis_guidance": dict(number, guidance_data={"left": count, "right": 0})}), file=lines)
    reply = dict(body, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
