#!/usr/bin/env python3
"""A wrong node for the workload g-counter: an add reads the sum and writes a new one, without a compare-and-set."""
import json
import sys

node_id, requests = None, 0
waiting = {}  # For each request to the store, what to do with its answer.


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def call(body, then):
    """Sends a request to the store, and passes the answer's body to `then`."""
    global requests
    requests += 1
    waiting[requests] = then
    send("lin-kv", {**body, "msg_id": requests})


def handle(client, body):
    def reply(fields):
        send(client, {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})

    def store(answer):
        total = answer.get("value", 0) + body["delta"]
        call({"type": "write", "key": "sum", "value": total}, lambda _: reply({}))

    if body["type"] == "add":
        call({"type": "read", "key": "sum"}, store)
    elif body["type"] == "read":
        call({"type": "read", "key": "sum"}, lambda answer: reply({"value": answer.get("value", 0)}))
    else:
        reply({})


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        node_id = body["node_id"]
    if "in_reply_to" not in body:
        handle(message["src"], body)
    elif then := waiting.pop(body["in_reply_to"], None):  # An answer may arrive twice.
        then(body)
