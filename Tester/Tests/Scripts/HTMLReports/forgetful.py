#!/usr/bin/python3
"""A node that keeps its requests in a file and never syncs it: forgetful.py DIRECTORY [set] [fussy].

It is a counter and gives out ids, or it is a set. A fussy one does not start with an empty file.
"""
import json
import os
import sys

path = f"{sys.argv[1]}/requests"
past = [json.loads(line) for line in open(path) if "\0" not in line] if os.path.exists(path) else []
if "fussy" in sys.argv and os.path.exists(path) and not past:
    sys.exit("the file is empty")
file = open(path, "a")


def answer(body):
    if body["type"] == "generate":
        return {"id": len(past)}
    if body["type"] != "read":
        return {}
    amounts = [each["delta"] for each in past if "delta" in each]
    return {"value": [each["element"] for each in past if "element" in each] if "set" in sys.argv else sum(amounts)}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    number = body.pop("msg_id")
    if body["type"] in ("add", "generate"):
        past.append(body)
        print(json.dumps(body), file=file, flush=True)
    reply = {"type": body["type"] + "_ok", "in_reply_to": number, **answer(body)}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
