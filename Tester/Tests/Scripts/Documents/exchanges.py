#!/usr/bin/env python3
"""Sends the requests in the JSON blocks of docs/reference/workloads.md, and compares the replies with those on the page.

The lines of a block are a request, its reply, the next request, and so on. Each section gets a new `eddy-node` from PATH, with
the workload that its heading names. Some workloads need the Maelstrom services, so this script runs itself as the only node of
`eddy simulate`. That node starts the daemon, and relays all messages for services.
"""
import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Any, NamedTuple

from documents import BLOCK, ROOT, TIME_LIMIT
from examples import MESSAGES, sections

Message = dict[str, Any]

NODE = "n0"
REPLIES = "replies.json"
SERVICES = ("lin-kv", "seq-kv", "lww-kv", "lin-tso")
# The workloads for the sections that are not named after theirs.
WORKLOADS = {"init": "echo", "Errors and error codes": "lin-kv", "Maelstrom services": "echo"}


class Dialog(NamedTuple):
    """The messages of one section, for one workload."""

    heading: str
    workload: str
    requests: list[Message]
    replies: list[Message]


def dialogs(text: str) -> Iterator[Dialog]:
    unused = sum(block[1] == "json" for block in BLOCK.finditer(text))
    for heading, body in sections(text):
        blocks = [block[2].splitlines() for block in BLOCK.finditer(body) if block[1] == "json"]
        if any(not lines or len(lines) % 2 for lines in blocks):
            sys.exit(f"{heading}: a JSON block must consist of requests, each followed by its reply.")
        unused -= len(blocks)
        if messages := [json.loads(line) for lines in blocks for line in lines]:
            for workload in WORKLOADS.get(heading, heading).split(" and "):
                yield Dialog(heading, workload, messages[::2], messages[1::2])
    if unused:
        sys.exit("A JSON block is in no section.")


def send(message: Message, output: IO[str]) -> None:
    print(json.dumps(message), file=output, flush=True)


def receive(source: IO[str]) -> Message:
    message: Message = json.loads(source.readline() or sys.exit("The input ended before the reply."))
    return message


def play(program: str, workload: str, requests: list[Message]) -> list[Message]:
    """The real replies to some requests."""
    with subprocess.Popen([program, workload], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as daemon:

        def ask(message: Message) -> Message:
            """Delivers a request, and all that follows from it, until its sender gets a message."""
            assert daemon.stdin and daemon.stdout
            sender = message["src"]
            while message["dest"] != sender:
                if message["dest"] in SERVICES:
                    send(message, sys.stdout)
                    message = receive(sys.stdin)
                else:
                    # The daemon's peers do not run, so messages to them are lost.
                    if message["dest"] == NODE:
                        send(message, daemon.stdin)
                    message = receive(daemon.stdout)
            return message

        first = requests[0]["body"]
        if first["type"] != "init":
            nodes = list(first.get("topology", [NODE]))
            ask({"src": "c0", "dest": NODE, "body": {"type": "init", "msg_id": 1, "node_id": NODE, "node_ids": nodes}})
        replies = [ask(request) for request in requests]
        # At the end of its input, the daemon could still write to a service.
        daemon.kill()
    return replies


def act_as_node(program: str, workload: str, requests: str) -> None:
    """An echo node that sends the requests before it answers `init`. If a reply never comes, `init` times out."""
    for line in sys.stdin:
        request = json.loads(line)
        body = request["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "init":
            Path(REPLIES).write_text(json.dumps(play(program, workload, json.loads(requests))))
        else:
            reply["echo"] = body["echo"]
        send({"src": NODE, "dest": request["src"], "body": reply}, sys.stdout)


def simulate(dialog: Dialog, program: Path) -> list[Message]:
    """The real replies to a dialog's requests, with empty services."""
    with tempfile.TemporaryDirectory(prefix="eddy-exchanges-") as directory:
        node = [Path(__file__).resolve(), "--as-node", program, dialog.workload, json.dumps(dialog.requests)]
        flags = ["-w", "echo", "--node-count", "1", "--time-limit", "1", "--store", f"{directory}/store"]
        run = subprocess.run(
            ["eddy", "simulate", *flags, "--bin", sys.executable, "--", *map(str, node)],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=TIME_LIMIT,
        )
        if run.returncode != 0:
            sys.exit(f"{dialog.heading}: the requests cannot be run with `eddy-node {dialog.workload}`:\n{run.stdout}")
        (results,) = Path(directory, "store", "latest", "node-data").rglob(REPLIES)
        replies: list[Message] = json.loads(results.read_text())
    return replies


def comparable(reply: Message) -> str:
    """A reply without the number that the network gives it. A unique ID is random, so only its type counts."""
    body = reply["body"]
    if body["type"] == "generate_ok":
        body = body | {"id": type(body["id"]).__name__}
    return json.dumps(reply | {"id": None, "body": body}, sort_keys=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("page", nargs="?", type=Path, default=ROOT / "docs" / "reference" / MESSAGES)
    parser.add_argument("--as-node", nargs=3, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.as_node:
        act_as_node(*arguments.as_node)
        return
    program = Path(shutil.which("eddy-node") or sys.exit("eddy-node is not on PATH")).absolute()
    count = wrong = 0
    for dialog in dialogs(arguments.page.read_text()):
        for shown, reply in zip(dialog.replies, simulate(dialog, program), strict=True):
            count += 1
            if comparable(shown) != comparable(reply):
                wrong += 1
                print(f"{dialog.heading}: the page shows\n  {json.dumps(shown)}\nbut the reply is\n  {json.dumps(reply)}")
    print(f"{count} replies: {wrong} wrong")
    sys.exit(1 if wrong or not count else 0)


if __name__ == "__main__":
    main()
