#!/usr/bin/env python3
"""A node that is wrong in every workload, for tests of pages: it answers at once, and tells the others afterwards.

With HOSTILE in the environment it prints names, values and log lines that a careless page would run. With CRASH=S it ends
after S seconds. With TALK it logs three lines for each message.
"""
import json
import os
import sys
import threading

workload = sys.argv[1]
hostile = "</script><img src=x onerror='window.attacked=1'>\u202e\u0007<svg onload=window.attacked=1>" if "HOSTILE" in os.environ else ""
node_id, peers, count = None, [], 0
values, total, registers, logs, committed = [], 0, {}, {}, {}


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}, ensure_ascii=not hostile), flush=True)


def tell(**copy):
    """Tells the others once. Every seventh is forgotten."""
    if count % 7:
        for peer in peers:
            send(peer, {"type": "copy" + hostile, **copy})


def transact(micro):
    results = []
    for function, key, value in micro:
        if function == "r":
            results.append([function, key, registers.get(key)])
        else:
            registers[key] = registers.get(key, []) + [value] if function == "append" else value
            results.append([function, key, value])
    tell(txn=[each for each in micro if each[0] != "r"])
    return {"txn": results}


def write(body):
    registers[body["key"]] = body.get("value", body.get("to"))
    tell(key=body["key"], value=registers[body["key"]])
    return {}


def handle(kind, body):
    """The reply beside its type, or the code of an error."""
    global total
    if kind == "echo":
        return {"echo": (hostile and hostile + "x" * 200_000 or "else") if count % 5 == 0 else body["echo"]}
    if kind == "generate":
        return {"id": count}
    if kind in ("broadcast", "add") and "delta" not in body:
        value = body.get("message", body.get("element"))
        values.append(value)
        tell(value=value)
        return {}
    if kind == "add":
        total += body["delta"]
        tell(delta=body["delta"])
        return {}
    if kind == "read":
        if "key" in body:
            return {"value": registers[body["key"]]} if body["key"] in registers else 20
        return {"messages": values} if workload == "broadcast" else {"value": values if workload == "g-set" else total}
    if kind == "write":
        return write(body)
    if kind == "cas":
        if body["key"] not in registers:
            return 20
        return write(body) if registers[body["key"]] == body["from"] else 22
    if kind == "send":
        log = logs.setdefault(body["key"], [])
        log.append([len(log), body["msg"]])
        tell(log=body["key"], entry=body["msg"])
        return {"offset": len(log) - 1}
    if kind == "poll":
        return {"msgs": {key: logs.get(key, [])[offset:] for key, offset in body["offsets"].items()}}
    if kind == "commit_offsets":
        committed.update(body["offsets"])
        return {}
    if kind == "list_committed_offsets":
        return {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}
    return transact(body["txn"]) if kind == "txn" else {}


def copy(body):
    global total
    if "value" in body and "key" not in body:
        values.append(body["value"])
    total += body.get("delta", 0)
    if "key" in body:
        registers[body["key"]] = body["value"]
    if "log" in body:
        log = logs.setdefault(body["log"], [])
        log.append([len(log), body["entry"]])
    for function, key, value in body.get("txn", []):
        registers[key] = registers.get(key, []) + [value] if function == "append" else value


def crash():
    print("out of luck", file=sys.stderr, flush=True)
    os._exit(3)


if "CRASH" in os.environ:
    threading.Timer(float(os.environ["CRASH"]), crash).start()
for line in sys.stdin:
    if "TALK" in os.environ:
        print("received", line.strip(), "thinking", sep="\n", file=sys.stderr, flush=True)
    message = json.loads(line)
    body = message["body"]
    kind = body["type"]
    if kind == "init":
        node_id = body["node_id"]
        peers = [peer for peer in body["node_ids"] if peer != node_id]
    if kind.startswith("copy"):
        copy(body)
        continue
    count += kind not in ("init", "topology", "read", "poll")
    if hostile:
        print(f"{node_id} {hostile} logs {count}", "y" * (1_000_000 if count == 2 else 0), file=sys.stderr, flush=True)
    reply = handle(kind, body)
    answer = {"type": "error", "code": reply, "text": hostile or "no"} if isinstance(reply, int) else {**reply, "type": kind + "_ok"}
    send(message["src"], {**answer, "in_reply_to": body["msg_id"]})
