#!/usr/bin/env python3
"""A node for the workload kafka: logs in the service lin-kv, a key for each record.

A record's offset is the first one whose key does not exist yet. The key is written once, so records never change, and each
node keeps those that it has seen. A record has an id, by which a node knows its own.
"""
import collections
import threading
import uuid

from maelstrom import current, fetch, for_each, on, run, swap, update

logs = collections.defaultdict(list)
locks = collections.defaultdict(threading.Lock)


@on("send")
def send(body):
    key, record = body["key"], {"msg": body["msg"], "id": str(uuid.uuid4())}
    with locks[key]:
        log = logs[key]
        while True:
            offset = len(log)
            # Any key that exists has a record, which is not null.
            if swap("lin-kv", f"{key}/{offset}", None, record):
                log.append(record)
            else:  # Another node was faster, or a second copy of the request was refused.
                read_on(key)
            if log[offset] == record:
                return {"offset": offset}


def read_on(key):
    """Reads the records of a key that this node has not seen."""
    log = logs[key]
    while record := fetch("lin-kv", f"{key}/{len(log)}"):
        log.append(record)


@on("poll")
def poll(body):
    def records(key):
        with locks[key]:
            read_on(key)
            return [[offset, logs[key][offset]["msg"]] for offset in range(body["offsets"][key], len(logs[key]))]

    return {"msgs": for_each(body["offsets"], records)}


@on("commit_offsets")
def commit(body):
    for key, offset in body["offsets"].items():
        update("lin-kv", f"committed {key}", lambda latest: max(latest, offset), initial=-1)


@on("list_committed_offsets")
def list_committed(body):
    offsets = {key: current("lin-kv", f"committed {key}") for key in body["keys"]}
    return {"offsets": {key: offset for key, offset in offsets.items() if offset is not None}}


run()
