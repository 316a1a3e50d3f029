#!/usr/bin/python3 -S
"""A set in the pages of one file, whose first page counts the others: paging.py DIRECTORY [BUG].

With `barrier`, a value and its count share one fsync. With `rare`, each fifth add clears the count for a moment. With
`mapped`, both are written through a memory map, and share one msync. With `synchronous`, one O_SYNC write has both.
"""

import json
import mmap
import os
import sys

PAGE = 4096
bug = sys.argv[2] if len(sys.argv) > 2 else None
os.chdir(sys.argv[1])
file = os.open("pages", os.O_RDWR | os.O_CREAT | (os.O_SYNC if bug == "synchronous" else 0))
os.ftruncate(file, 100 * PAGE)
os.fsync(file)
os.fsync(os.open(".", os.O_RDONLY))
count = int.from_bytes(os.pread(file, 4, 0), "big")
values = [int(os.pread(file, 8, PAGE * (slot + 1))) for slot in range(count)]


def save(element):
    value, header, place = b"%8d" % element, len(values).to_bytes(4, "big"), PAGE * len(values)
    if bug == "mapped":
        with mmap.mmap(file, 0) as pages:
            pages[place : place + 8], pages[:4] = value, header
            pages.flush()
    elif bug == "synchronous":
        os.pwrite(file, header + os.pread(file, place - 4, 4) + value, 0)
    else:
        os.pwrite(file, value, place)
        if bug != "barrier":
            os.fsync(file)
        if bug == "rare" and len(values) % 5 == 0:
            os.pwrite(file, bytes(4), 0)
        os.pwrite(file, header, 0)
        os.fsync(file)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] in ("add", "echo"):
        values.append(body.get("element", 0))
        save(values[-1])
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
    if body["type"] == "read":
        reply["value"] = values
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
