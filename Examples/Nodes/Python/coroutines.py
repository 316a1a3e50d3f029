#!/usr/bin/env python3
"""A node for the workloads echo and broadcast, with asyncio: one thread, one coroutine for the gossip.

A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
topology; before it comes, all other nodes.

With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
"""
import asyncio
import contextlib
import json
import os
import random
import sys

LONGEST_LINE = 1 << 20  # Bytes.


def open_journal():
    """Returns the file of the values, whose writes are synced, and the values that it has."""
    if not sys.argv[1:]:
        return open(os.devnull, "w"), set()
    file = open(os.open(os.path.join(sys.argv[1], "values"), os.O_RDWR | os.O_CREAT | os.O_SYNC, 0o644), "r+")
    os.fsync(os.open(sys.argv[1], os.O_RDONLY))  # The file's name.
    text, found = file.read(), set()
    file.seek(0)
    print(text, file=file, flush=True)  # After a failed sync, what is read may not be on the disk: write it again.
    for line in text.split("\n"):
        with contextlib.suppress(ValueError):  # A loss of power may have torn a line.
            found.update(json.loads(line))
    return file, found


class Node:
    def __init__(self, body):
        self.id = body["node_id"]
        self.journal, self.values = open_journal()
        self.set_neighbours(node for node in body["node_ids"] if node != self.id)

    def set_neighbours(self, nodes):
        # For each neighbour, the values that it is not known to have.
        self.unacknowledged = {node: set(self.values) for node in nodes}

    def learn(self, messages):
        new = set(messages) - self.values
        if new:
            print(json.dumps(list(new)), file=self.journal, flush=True)
        self.values |= new
        for lacking in self.unacknowledged.values():
            lacking |= new

    def acknowledge(self, node, messages):
        self.unacknowledged.get(node, set()).difference_update(messages)

    def send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    async def gossip(self):
        while True:
            await asyncio.sleep(random.uniform(0.2, 0.3))
            for node, messages in self.unacknowledged.items():
                if messages:
                    self.send(node, {"type": "gossip", "messages": sorted(messages)})

    def handle(self, source, body):
        """Returns what the reply has beside its type."""
        match body["type"]:
            case "topology":
                self.set_neighbours(body["topology"][self.id])
            case "echo":
                return {"echo": body["echo"]}
            case "broadcast":
                self.learn([body["message"]])
            case "read":
                return {"messages": sorted(self.values)}
            case "gossip":
                self.learn(body["messages"])
                self.acknowledge(source, body["messages"])
                self.send(source, {"type": "gossip_ok", "messages": body["messages"]})
            case "gossip_ok":
                self.acknowledge(source, body["messages"])
        return {}


async def lines():
    reader = asyncio.StreamReader(limit=LONGEST_LINE)
    loop = asyncio.get_running_loop()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    while line := await reader.readline():
        yield line


async def main():
    node = gossip = None
    async for line in lines():
        message = json.loads(line)
        source, body = message["src"], message["body"]
        if body["type"] == "init":
            node = Node(body)
            gossip = asyncio.create_task(node.gossip())
        reply = node.handle(source, body)
        if "msg_id" in body:
            node.send(source, {**reply, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
    if gossip:
        gossip.cancel()


asyncio.run(main())
