#!/usr/bin/python3 -S
"""A set in one file: saving.py DIRECTORY [BUG].

With `unlink`, it removes the old file before it renames the new one. With `stamp`, it cannot start after a crash
that has left its version file empty. With `repair`, it loses its file in a crash during a recovery.
"""
import json
import os
import sys

os.chdir(sys.argv[1])
bug = sys.argv[2] if len(sys.argv) > 2 else None


def save(name, text):
    with open(name + ".new", "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    if bug == "unlink" and os.path.exists(name):
        os.unlink(name)
    os.rename(name + ".new", name)
    directory = os.open(".", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


if bug == "stamp":
    if not os.path.exists("version"):
        with open("version", "w") as stamp:
            stamp.write("1")
    int(open("version").read())
values = json.load(open("set")) if os.path.exists("set") else []
if bug == "repair" and values:
    os.truncate("set", 0)
    save("set", json.dumps(values))

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "add":
        values.append(body["element"])
        save("set", json.dumps(values))
    if body["type"] == "read":
        reply["value"] = values
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
