#!/usr/bin/env python3
"""Counts the seeds with which a swarm and a search find known bugs of real servers, for Tester/Benchmarks/Bugs/Results/search.md.

The counts follow from the seeds and from the versions of the servers. Servers that are not installed are left out. It takes
about ten minutes; `make search-figures` runs it. Give names of servers to measure only these, without writing.
"""

import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from common import EDDY, ROOT
from search_page import write_section

METHODS = ["--swarm", "--search"]
# What is drawn otherwise would change how long a run takes, and servers take long.
COMMON = ["--node-count", "3", "--rate", "20", "--time-limit", "10", "--latency", "10", "--no-reruns"]


class Bug(NamedTuple):
    """A known bug, with what shows it."""

    server: str
    text: str
    needs: str  # A file of the server's package.
    flags: str
    anomaly: str  # A regular expression for the anomalies of a run that shows the bug.
    seeds: int  # Fewer for a server that takes long.


BUGS = [
    Bug("Redis", "a failover or a power loss loses writes", "/usr/bin/redis-sentinel",
        "-w lin-kv --bin redis.py", "nonlinearizable", 20),
    Bug("ZooKeeper", "reads without `sync` are stale", "/usr/share/java/zookeeper.jar",
        "-w lin-kv --bin zookeeper.py --env SYNC=no", "nonlinearizable", 10),
    Bug("OVSDB", "a compare-and-set runs twice when the leader changes", "/usr/sbin/ovsdb-server",
        "-w lin-kv --bin ovsdb.py --unique-values", "nonlinearizable", 20),
]


def count(bug: Bug, method: str) -> int:
    """The number of seeds whose run shows the bug."""
    adapters = ROOT / "Examples" / "Servers"
    flags = [str(adapters / word) if word.endswith(".py") else word for word in bug.flags.split()]
    command = [str(EDDY), "simulate", *flags, *COMMON, method, "--seeds", f"1..{bug.seeds}", "--jobs", "1", "--", "{dir}"]
    found = 0
    with tempfile.TemporaryDirectory() as folder, subprocess.Popen(
        command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
    ) as sweep:
        assert sweep.stdout
        for line in sweep.stdout:
            if seed := re.match(r"seed \d+: (.*?): eddy ", line):
                print(f"  {line.rstrip()}", flush=True)
                found += bool(re.search(bug.anomaly, seed[1]))
            elif re.match(rf"{bug.seeds} seeds, ", line):
                sweep.communicate()
                return found
    sys.exit(f"{' '.join(command)} has ended with exit code {sweep.returncode}")


def measure(bug: Bug) -> str:
    """A row of the table."""
    cells = []
    for method in METHODS:
        start = time.monotonic()
        cells.append(f"{count(bug, method)} of {bug.seeds}")
        print(f"{bug.server} {method}: {cells[-1]}, after {time.monotonic() - start:.0f} s", flush=True)
    return f"| {bug.server} | {bug.text} | {' | '.join(cells)} |"


def main() -> None:
    names = sys.argv[1:]
    rows = []
    for bug in BUGS:
        if names and bug.server not in names:
            continue
        if Path(bug.needs).exists():
            rows.append(measure(bug))
        else:
            print(f"{bug.server} is not installed, and left out.")
    if names:
        return
    write_section("Servers", [
        "The table counts the seeds that expose a known linearizability bug in a real server. The servers are\n"
        "the Debian 12 packages. Each run uses an adapter from `Examples/Servers` and the flags\n"
        f"`{' '.join(COMMON)}`. Eddy chooses all other settings at random.", "",
        "| server | known bug | `--swarm` | `--search` |", "| --- | --- | --- | --- |", *rows])


if __name__ == "__main__":
    main()
