#!/usr/bin/env python3
"""Counts the instructions and allocations of a message through the daemon and of a simulated operation of each workload,
and compares them with the budget in budget.json. A count above its budget fails; with --update the counts become the budget.

Run it with `make budget`. It needs valgrind. Counts depend on the version of Swift and of the C library, within the
tolerance.
"""

import json
import re
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench import EDDY, LOOP, NODE, write_messages
from counted import build_allocation_counter, instructions_and_allocations, without_debug_information

BUDGET = Path(__file__).resolve().parent / "budget.json"
# The share by which a count may exceed its budget, and by which one below it asks for a lower budget.
TOLERANCE = 0.03
WORKLOADS = [
    "echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka", "txn-rw-register", "lin-kv", "txn-list-append",
]
RUN = "--node-count 3 --concurrency 2n --rate 100 --latency 10 --seed 1".split()
# In seconds. One short run of echo measures what all runs have, such as the start, because valgrind starts slowly.
SHORT, LONG = 0.1, 12


def message(command, counter, directory):
    """The instructions and allocations of each further message."""
    counts = []
    for lines in (2_000, 12_000):
        with open(write_messages(directory / f"messages-{command[-1]}-{lines}", lines)) as file:
            counts.append((lines, *instructions_and_allocations(command, counter, file)[:2]))
    return each_further(*counts)


def simulation(eddy: Path, workload: str, seconds: float, counter: Path, store: Path) -> tuple[int, ...]:
    """The operations, instructions and allocations of a run, with its checks and files."""
    *figures, output = instructions_and_allocations(
        [eddy, "simulate", "-w", workload, *RUN, "--time-limit", str(seconds), "--store", store], counter)
    return int(re.search(r"([\d,]+) operations", output).group(1).replace(",", "")), *figures


def each_further(few, many):
    """By kind, the count for each further unit, from two tuples of the number of units and their counts."""
    each = [(end - start) / (many[0] - few[0]) for start, end in zip(few[1:], many[1:])]
    return {"instructions": round(each[0]), "allocations": round(each[1], 1)}


def measure():
    with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(2) as pool:
        directory = Path(name)
        node, eddy, loop = (without_debug_information(program, directory) for program in (NODE, EDDY, LOOP))
        counter = build_allocation_counter(directory)
        counts = {
            "a message through the daemon": pool.submit(message, [node, "echo"], counter, directory),
            "a message through a Codable type": pool.submit(message, [loop, "echo", "codable"], counter, directory),
        }
        start = pool.submit(simulation, eddy, "echo", SHORT, counter, directory / "start")
        runs = {name: pool.submit(simulation, eddy, name, LONG, counter, directory / name) for name in WORKLOADS}
        return {name: count.result() for name, count in counts.items()} | {
            f"a simulated operation of {name}": each_further(start.result(), run.result()) for name, run in runs.items()
        }


def main():
    counts = measure()
    if "--update" in sys.argv:
        BUDGET.write_text(json.dumps(counts, indent=2) + "\n")
    budget = json.loads(BUDGET.read_text())
    exceeded = False
    for name, count in counts.items():
        for kind, figure in count.items():
            allowed = budget[name][kind]
            is_above = figure > allowed * (1 + TOLERANCE)
            exceeded |= is_above
            remark = "above the budget" if is_above else "lower the budget" if figure < allowed * (1 - TOLERANCE) else ""
            print(f"{name:<40} {figure:>10,} {kind} of {allowed:>10,} {remark}".rstrip())
    if exceeded:
        sys.exit("Win back what is above, or say in the commit that raises the budget what it buys: make budget UPDATE_BUDGET=1")


if __name__ == "__main__":
    main()
