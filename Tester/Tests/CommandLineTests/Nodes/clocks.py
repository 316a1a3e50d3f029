#!/usr/bin/env python3
"""An echo node that logs its clocks in whole seconds when it starts. Its argument, if any, is its data directory."""

import json
import sys
import time
from pathlib import Path

uptime = float(Path("/proc/uptime").read_text().split()[0])
clocks = [time.monotonic(), time.clock_gettime(time.CLOCK_BOOTTIME), uptime, time.time() % 86400]
print("clocks", *map(int, clocks), file=sys.stderr, flush=True)
if sys.argv[1:]:
    Path(sys.argv[1], "started").write_text("yes")
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
