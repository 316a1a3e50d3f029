#!/usr/bin/env python3
"""Kafka: each log is one list in lin-kv, which a send replaces with compare-and-set."""

from maelstrom import current, fetch, on, run, swap, update


def log(key):
    return fetch("lin-kv", f"log/{key}", [])


@on("send")
def append(body):
    while True:
        old = log(body["key"])
        if swap("lin-kv", f"log/{body['key']}", old, [*old, body["msg"]]):
            return {"offset": len(old)}


@on("poll")
def poll(body):
    return {"msgs": {key: list(enumerate(log(key)))[offset:] for key, offset in body["offsets"].items()}}


@on("commit_offsets")
def commit(body):
    for key, offset in body["offsets"].items():
        update("lin-kv", f"committed/{key}", lambda old, new=offset: max(old, new), initial=-1)


@on("list_committed_offsets")
def list_committed(body):
    offsets = {key: current("lin-kv", f"committed/{key}") for key in body["keys"]}
    return {"offsets": {key: offset for key, offset in offsets.items() if offset is not None}}


run()
