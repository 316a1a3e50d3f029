#!/usr/bin/env python3
"""Checks that the correct designs that learners usually write solve challenges 3 to 6. Uses the `eddy` on PATH.

Some designs are slow on purpose. If one fails under conditions that Eddy adds, fix Eddy instead of the design.
"""

import argparse
import functools
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]

# Each program with its challenges. 5c has the same flags as 5b.
DESIGNS = {
    "Tester/Tests/Scripts/Designs/broadcast_flood.py": ["3c", "3a", "3b"],
    "Tester/Tests/Scripts/Designs/broadcast_mesh.py": ["3c", "3d", "3e"],
    "Tester/Tests/Scripts/Designs/broadcast_star.py": ["3c", "3e"],
    "Tester/Tests/Scripts/Designs/counter_one_key.py": ["4"],
    "Tester/Tests/Scripts/Designs/counter_gossip.py": ["4"],
    "Examples/Nodes/Python/g-counter.py": ["4"],
    "Tester/Tests/Scripts/Designs/kafka_records.py": ["5b", "5a"],
    "Tester/Tests/Scripts/Designs/kafka_records.py -- 0.5": ["5b"],
    "Tester/Tests/Scripts/Designs/kafka_lists.py": ["5b"],
    "Tester/Tests/Scripts/Designs/kafka_leader.py": ["5c", "5a"],
    "Examples/Nodes/Python/kafka.py": ["5c"],
    "Tester/Tests/Scripts/Designs/txn_queue.py": ["6c", "6a", "6b"],
    "Tester/Tests/Scripts/Designs/txn_gossip.py": ["6c", "6b"],
    "Examples/Nodes/Python/txn-rw-register.py": ["6c"],
}


def execute(command):
    """Runs a command of eddy from the repository's root, and discards the stored runs."""
    words = shlex.split(command)
    # A version manager's wrapper of python3 would run in every node.
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    with tempfile.TemporaryDirectory(prefix="eddy-designs-") as store:
        return subprocess.run(
            [*words[:2], "--store", store, *words[2:]],
            executable=shutil.which("eddy"),
            cwd=ROOT,
            env={**os.environ, "PATH": path},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )


@functools.cache
def quick_command(challenge):
    """The challenge's sweep, which has the drawn timing, as Eddy prints it. Seed 1 draws the highest latency."""
    output = execute(f"eddy challenge {challenge} --simulate --seeds 1..1 --verbose --bin /bin/false").stdout
    found = re.search(r"(eddy simulate .*) --bin ", output)
    if not found:
        sys.exit(f"Challenge {challenge} printed no command:\n{output}")
    return found[1]


def check(design, challenge, is_quick):
    command = quick_command(challenge) if is_quick else f"eddy challenge {challenge} --simulate --jobs 1"
    command += f" --bin {design}"
    start = time.monotonic()
    result = execute(command)
    passed = result.returncode == 0
    row = f"{'passed' if passed else 'FAILED'}  {challenge:2}  {time.monotonic() - start:4.0f} s  {design}"
    print(row if passed else f"{row}\n$ {command}\n{result.stdout}", flush=True)
    return passed


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("filter", nargs="?", default="", help="a challenge, or a part of a design's name")
    parser.add_argument("--quick", action="store_true", help="one seed of each design's first challenge, without limits")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)), help="the number of parallel runs")
    options = parser.parse_args()
    cases = [
        (design, challenge)
        for design, challenges in DESIGNS.items()
        for challenge in (challenges[:1] if options.quick else challenges)
        if options.filter in design.split()[0] or challenge.startswith(options.filter)
    ]
    if not cases:
        parser.error(f"no design or challenge matches {options.filter}")
    with ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda case: check(*case, options.quick), cases))
    print(f"{sum(results)} of {len(results)} passed.")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
