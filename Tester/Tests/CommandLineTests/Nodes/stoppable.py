#!/usr/bin/env python3
"""An echo node that counts its starts in a directory. The second argument says what it does at SIGTERM."""

import json
import os
import signal
import sys
import time


def stop(_signal, _frame):
    if sys.argv[2] == "crash":
        os.abort()
    if sys.argv[2] == "fail":
        sys.exit(1)
    if sys.argv[2] == "linger":
        time.sleep(0.3)
        print("stopped", file=sys.stderr)
        sys.exit(143)


if sys.argv[2] != "default":
    signal.signal(signal.SIGTERM, stop)
count = len(os.listdir(sys.argv[1]))
os.mkdir(f"{sys.argv[1]}/{count}")
print("start", count, file=sys.stderr)
for line in sys.stdin:
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    if "echo" in message["body"]:
        body["echo"] = message["body"]["echo"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
