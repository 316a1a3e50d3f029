#!/usr/bin/env python3
"""Nodes with one ordinary mistake each, which the first argument names."""
import os
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../Examples/Nodes/Python"))
import maelstrom
from maelstrom import RPCError, call, on, run, send

mistake = sys.argv[1]
values, lock, logs, commits = set(), threading.Lock(), {}, {}


def others():
    return [node for node in maelstrom.node_ids if node != maelstrom.node_id]


def insist(node, kind, **fields):
    while True:
        try:
            return call(node, kind, **fields)
        except TimeoutError:
            pass


def spread():
    while True:
        time.sleep(0.2)
        for node in others():
            call(node, "gossip", values=sorted(values))


@on("topology")
def topology(body):
    if mistake == "dead-thread":
        threading.Thread(target=spread, daemon=True).start()


@on("broadcast")
def broadcast(body):
    if mistake == "busy":
        values.add(body["message"])
        if lock.acquire(blocking=False):
            for node in others():
                call(node, "take", value=body["message"])
            lock.release()
        return
    if mistake == "few-attempts":
        if body["message"] not in values:
            values.add(body["message"])
            for node in others():
                try:
                    call(node, "broadcast", attempts=3, message=body["message"])
                except TimeoutError:
                    pass
        return
    with lock:
        values.add(body["message"])
        for node in others():
            if mistake == "lock":
                insist(node, "gossip", values=[body["message"]])
            elif mistake == "no-time-out":
                call("seq-kv", "write", timeout=None, key=body["message"], value=1)
            elif mistake == "flood":
                send(node, {"type": "gossip", "values": [body["message"]]})
    if mistake == "circle":
        forward(body)
    if mistake in ("no-reply", "circle"):
        threading.Event().wait()


@on("take")
def take(body):
    values.add(body["value"])


@on("forward")
def forward(body):
    send(others()[0], {"type": "forward", "message": body["message"]})


@on("txn")
def transact(body):
    if mistake == "local":
        with lock:
            for step in body["txn"]:
                if step[0] == "w":
                    commits[step[1]] = step[2]
                step[2] = commits.get(step[1])
        return {"txn": body["txn"]}
    if not lock.acquire(blocking=False):
        raise RPCError(30, "locked")
    return {"txn": body["txn"]}


@on("gossip")
def gossip(body):
    with lock:
        values.update(body["values"])
    for node in others() if mistake == "flood" else []:
        send(node, {"type": "gossip", "values": body["values"]})


def total():
    try:
        return call("lin-kv", "read", key="sum")["value"]
    except RPCError:
        if mistake == "no-key":
            raise
        return 0


@on("add")
def add(body):
    if mistake == "counted-again":
        for node in others():
            insist(node, "count", timeout=0.2, delta=body["delta"])
        return count(body)
    while mistake == "spin":
        try:
            call("lin-kv", "cas", key="lock", to=1, **{"from": 0})
        except RPCError:
            time.sleep(0.5)
    while True:
        old = total()
        try:
            call("lin-kv", "cas", timeout=0.1, key="sum", to=old + body["delta"], create_if_not_exists=True, **{"from": old})
            return
        except TimeoutError:
            if mistake == "false-failure":
                raise RPCError(11, "no answer") from None
        except RPCError:
            pass


@on("count")
def count(body):
    with lock:
        commits["sum"] = commits.get("sum", 0) + body["delta"]


@on("read")
def read(body):
    if mistake == "twice":
        return {"messages": sorted(values) * 2}
    for key in range(30 if mistake == "many-reads" else 0):
        try:
            call("lin-kv", "read", key=key)
        except RPCError:
            pass
    if mistake in ("counted-again", "spin"):
        return {"value": commits.get("sum", 0)}
    if mistake == "busy":
        return {"messages": sorted(values)}
    if mistake in ("no-key", "again", "false-failure"):
        return {"value": total()}
    with lock:
        return {"messages": sorted(values)}


def owner():
    return maelstrom.node_ids[0]


@on("send")
def append(body):
    if mistake == "first-offset":
        lengths = []
        maelstrom.update("lin-kv", body["key"], lambda log: lengths.append(len(log)) or log + [body["msg"]], [])
        return {"offset": lengths[0]}
    if maelstrom.node_id != owner():
        patience = 0.1 if mistake == "sent-again" else 4
        return {"offset": insist(owner(), "send", timeout=patience, key=body["key"], msg=body["msg"])["offset"]}
    with lock:
        logs.setdefault(body["key"], []).append(body["msg"])
        return {"offset": len(logs[body["key"]]) - 1}


@on("poll")
def poll(body):
    if maelstrom.node_id != owner():
        return {"msgs": call(owner(), "poll", timeout=4, offsets=body["offsets"])["msgs"]}
    return {"msgs": {key: list(enumerate(logs.get(key, [])))[first:] for key, first in body["offsets"].items()}}


@on("commit_offsets")
def commit(body):
    if mistake != "no-commits":
        commits.update(body["offsets"])


@on("list_committed_offsets")
def committed(body):
    return {"offsets": {key: commits.get(key) for key in body["keys"] if key in commits or mistake == "null"}}


run()
