#!/usr/bin/env python3
"""Upgrades clusters of real daemons one node at a time, and checks that no value is lost: run.py OLD NEW."""

import asyncio
import itertools
import json
import sys
import tempfile

NAMES = ["n0", "n1", "n2"]
# Together they are a backlog that the old version offers instead of sending it.
VALUES, PADDING = 150, "x" * 3000


class Cluster:
    """Daemons whose lines are passed on at once."""

    def __init__(self, arguments):
        self.arguments, self.nodes, self.readers = arguments, {}, {}
        self.replies, self.ids, self.written = {}, itertools.count(1), 0

    async def start(self, name, program):
        pipe = asyncio.subprocess.PIPE
        node = await asyncio.create_subprocess_exec(
            program, *self.arguments, "--log-level", "error", stdin=pipe, stdout=pipe, limit=1 << 26
        )
        self.nodes[name], self.readers[name] = node, asyncio.create_task(self.route(node))
        await self.ask(name, type="init", node_id=name, node_ids=NAMES)

    async def stop(self, name):
        self.nodes[name].terminate()
        await self.readers[name]
        assert await self.nodes.pop(name).wait() == 0, f"{name} has not handed over its data"

    async def route(self, node):
        async for line in node.stdout:
            message = json.loads(line)
            if message["dest"] == "c1":
                self.replies.pop(message["body"]["in_reply_to"]).set_result(message["body"])
            elif message["dest"] in self.nodes and not self.nodes[message["dest"]].stdin.is_closing():
                self.nodes[message["dest"]].stdin.write(line)

    async def ask(self, name, **body):
        body["msg_id"] = next(self.ids)
        reply = self.replies[body["msg_id"]] = asyncio.get_running_loop().create_future()
        self.nodes[name].stdin.write(json.dumps({"src": "c1", "dest": name, "body": body}).encode() + b"\n")
        answer = await reply
        assert answer["type"] == body["type"] + "_ok", answer
        return answer

    async def write(self, count):
        for name in itertools.islice(itertools.cycle(self.nodes), count):
            if self.arguments[0] == "broadcast":
                await self.ask(name, type="broadcast", message=[self.written, PADDING])
            else:
                await self.ask(name, type="txn", txn=[["w", "overwritten", self.written]])
                await self.ask(name, type="txn", txn=[["w", self.written, PADDING]])
            self.written += 1

    async def has_all(self, name):
        if self.arguments[0] == "broadcast":
            return len((await self.ask(name, type="read"))["messages"]) == self.written
        replies = [await self.ask(name, type="txn", txn=[["r", key, None]]) for key in range(self.written)]
        return all(reply["txn"][0][2] for reply in replies)

    async def converge(self):
        for name in NAMES:
            while not await self.has_all(name):
                await asyncio.sleep(0.3)


async def upgrade(cluster, old, new, order):
    for name in NAMES:
        await cluster.start(name, old)
    # The last old node restarts once, so that it needs a backlog from the new ones.
    for name, program in [(order[0], new), (order[1], new), (order[2], old), (order[2], new)]:
        await cluster.write(VALUES)
        await cluster.stop(name)
        await cluster.write(VALUES)
        await cluster.start(name, program)
        await cluster.converge()


async def main(old, new):
    workloads = ["broadcast", "broadcast --ack replicated", "txn-rw-register"]
    variants = ["", "--max-line 8192", "--data-dir DIR/{node}"]
    for workload, flags, order in itertools.product(workloads, variants, [NAMES, NAMES[::-1]]):
        print(workload, flags, "in the order", *order, flush=True)
        with tempfile.TemporaryDirectory() as directory:
            cluster = Cluster([word.replace("DIR", directory) for word in f"{workload} {flags}".split()])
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
