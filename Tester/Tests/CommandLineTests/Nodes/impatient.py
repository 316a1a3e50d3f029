#!/usr/bin/env python3
"""A single broadcast node that stores each value in lin-kv. It gives up after as many seconds as its argument says.

With `stays-broken` as its second argument, it then fails all later broadcasts too.
"""

import json
import sys
import time

values, waiting, is_broken = [], {}, False
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    destination, body = message["src"], message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "read":
        answer["messages"] = values
    elif body["type"] == "broadcast":
        values.append(body["message"])
        waiting[number] = destination, answer, time.monotonic() + float(sys.argv[1])
        destination, answer = "lin-kv", {"type": "write", "key": number, "value": body["message"], "msg_id": number}
    elif body["type"] == "write_ok":
        destination, answer, deadline = waiting.pop(body["in_reply_to"])
        if time.monotonic() > deadline or is_broken:
            is_broken = "stays-broken" in sys.argv
            answer.update(type="error", code=0)
    print(json.dumps({"src": message["dest"], "dest": destination, "body": answer}), flush=True)
