#!/usr/bin/env python3
"""Upgrades clusters of real daemons under load, and checks that no value is lost: run.py OLD NEW.

Raft nodes are upgraded one at a time. Nodes that gossip are all stopped first.
"""

import asyncio
import contextlib
import itertools
import json
import sys
import tempfile

NAMES = ["n0", "n1", "n2"]
# Together they take several messages.
VALUES = 150


class Cluster:
    """Daemons whose lines are passed on at once."""

    def __init__(self, arguments):
        self.arguments, self.nodes, self.readers = arguments, {}, {}
        self.replies, self.ids, self.keys = {}, itertools.count(1), itertools.count()
        self.written, self.serving = set(), set()

    async def start(self, name, program):
        pipe = asyncio.subprocess.PIPE
        node = await asyncio.create_subprocess_exec(
            program, *self.arguments, "--log-level", "error", stdin=pipe, stdout=pipe, limit=1 << 26
        )
        self.nodes[name], self.readers[name] = node, asyncio.create_task(self.route(node))
        await self.ask(name, type="init", node_id=name, node_ids=NAMES)
        self.serving.add(name)

    async def stop(self, name):
        self.serving.remove(name)
        self.nodes[name].terminate()
        await self.readers[name]
        node = self.nodes.pop(name)
        assert await node.wait() == 0, f"{name} has not handed over its data"
        with contextlib.suppress(BrokenPipeError):
            await node.stdin.wait_closed()
        for receiver, reply in self.replies.values():
            if receiver == name and not reply.done():
                reply.set_result({"type": "error"})

    async def route(self, node):
        async for line in node.stdout:
            message = json.loads(line)
            if message["dest"] == "c1":
                _, reply = self.replies.pop(message["body"]["in_reply_to"])
                if not reply.done():
                    reply.set_result(message["body"])
            elif message["dest"] in self.nodes and not self.nodes[message["dest"]].stdin.is_closing():
                self.nodes[message["dest"]].stdin.write(line)

    async def ask(self, name, **body):
        """Returns None if the request fails, as it may while its node or the leader stops."""
        body["msg_id"] = next(self.ids)
        reply = asyncio.get_running_loop().create_future()
        self.replies[body["msg_id"]] = name, reply
        self.nodes[name].stdin.write(json.dumps({"src": "c1", "dest": name, "body": body}).encode() + b"\n")
        answer = await reply
        return answer if answer["type"] == body["type"] + "_ok" else None

    async def write(self):
        key = next(self.keys)
        name = sorted(self.serving)[key % len(self.serving)]
        padding = "x" * (20_000 if key % 50 == 0 and "--max-line" not in self.arguments else 3000)
        if self.arguments[0] == "broadcast":
            reply = await self.ask(name, type="broadcast", message=[key, padding])
        elif self.arguments[0] == "txn-rw-register":
            await self.ask(name, type="txn", txn=[["w", "overwritten", key]])
            reply = name in self.serving and await self.ask(name, type="txn", txn=[["w", key, padding]])
        else:
            reply = await self.ask(name, type="txn", txn=[["append", key, padding]])
        if reply:
            self.written.add(key)

    async def load(self):
        while True:
            await self.write()
            await asyncio.sleep(0.001)

    async def wait_for_writes(self):
        goal = len(self.written) + VALUES
        while len(self.written) < goal:
            await asyncio.sleep(0.01)

    async def has_all(self, name):
        keys = set(self.written)
        if self.arguments[0] == "broadcast":
            return keys <= {key for key, _ in (await self.ask(name, type="read"))["messages"]}
        replies = [await self.ask(name, type="txn", txn=[["r", key, None]]) for key in sorted(keys)]
        values = [reply and reply["txn"][0][2] for reply in replies]
        assert all(len(value) == 1 for value in values if isinstance(value, list)), "an append has taken effect twice"
        return all(values)

    async def converge(self):
        for name in NAMES:
            while not await self.has_all(name):
                await asyncio.sleep(0.3)


async def upgrade_in_turn(cluster, old, new, order):
    for name in NAMES:
        await cluster.start(name, old)
    # The last old node restarts once, so that it needs a backlog from the new ones.
    for name, program in [(order[0], new), (order[1], new), (order[2], old), (order[2], new)]:
        load = asyncio.create_task(cluster.load())
        await cluster.wait_for_writes()
        await cluster.stop(name)
        await cluster.wait_for_writes()
        await cluster.start(name, program)
        await cluster.wait_for_writes()
        load.cancel()
        await cluster.converge()


async def upgrade_together(cluster, old, new, order):
    for program in (old, new, new):
        for name in order:
            await cluster.start(name, program)
        load = asyncio.create_task(cluster.load())
        await cluster.wait_for_writes()
        load.cancel()
        if program == new:
            await cluster.converge()
        for name in order:
            await cluster.stop(name)


async def main(old, new):
    workloads = ["broadcast", "broadcast --ack replicated", "txn-rw-register"]
    variants = ["--data-dir DIR/{node}", "--data-dir DIR/{node} --max-line 8192"]
    clusters = [*itertools.product(workloads, variants), ("txn-list-append", variants[0])]
    for (workload, flags), order in itertools.product(clusters, [NAMES, NAMES[::-1]]):
        print(workload, flags, "in the order", *order, flush=True)
        with tempfile.TemporaryDirectory() as directory:
            cluster = Cluster([word.replace("DIR", directory) for word in f"{workload} {flags}".split()])
            upgrade = upgrade_in_turn if workload == "txn-list-append" else upgrade_together
            try:
                await asyncio.wait_for(upgrade(cluster, old, new, order), 120)
            finally:
                for node in cluster.nodes.values():
                    if node.returncode is None:
                        node.kill()
                for node in cluster.nodes.values():
                    await node.wait()
    print("No value was lost.")


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
