#!/usr/bin/env python3
"""Kafka: the first node keeps all logs in memory, and the others forward to it. A poll returns a few records per key."""

import collections
import threading

import maelstrom
from maelstrom import call, on, run

POLL_LIMIT = 10

lock = threading.Lock()
logs = collections.defaultdict(list)
committed = {}


@on("send")
@on("poll")
@on("commit_offsets")
@on("list_committed_offsets")
def route(body):
    leader = maelstrom.node_ids[0]
    if maelstrom.node_id != leader:
        return call(leader, body["type"], **body)
    with lock:
        return execute(body)


def execute(body):
    match body:
        case {"type": "send", "key": key, "msg": message}:
            logs[key].append([len(logs[key]), message])
            return {"offset": len(logs[key]) - 1}
        case {"type": "poll", "offsets": offsets}:
            return {"msgs": {key: logs[key][offset : offset + POLL_LIMIT] for key, offset in offsets.items()}}
        case {"type": "commit_offsets", "offsets": offsets}:
            for key, offset in offsets.items():
                committed[key] = max(offset, committed.get(key, 0))
        case {"type": "list_committed_offsets", "keys": keys}:
            return {"offsets": {key: committed[key] for key in keys if key in committed}}


run()
