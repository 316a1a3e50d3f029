#!/usr/bin/env python3
"""Measures the servers of Tester/Benchmarks/Conformance/Stacks, which must be on PATH, and prints a Markdown table.

Exits with 1 if a server is missing, or a seed fails or is not reproducible.
The native runs need root, for a network namespace.
"""

import argparse
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from common import HERE, child_cpu_seconds

STACKS = HERE / "Stacks"
# Checks as often as the Compose file does. As process 1, the shell reaps the server, and so gets its CPU time.
NATIVE_START = """ip link set lo up
sh "$0" serve &
for _ in $(seq 60); do sleep 2; sh "$0" ready && kill -9 -1 && wait && exit; done
exit 1"""
# MongoDB 8.3 aborts if it gets SIGTERM while it reads its replication state at startup.
KNOWN_CRASH = '"msgid":40466,"error":"InterruptedAtShutdown'


def measure(command: list[str], directory: Path, stack: str) -> tuple[subprocess.CompletedProcess[str], float]:
    """Returns the result of a command, and its CPU time."""
    start = child_cpu_seconds()
    result = subprocess.run(command, cwd=directory, env=os.environ | {"STACK": stack}, capture_output=True, text=True)
    return result, child_cpu_seconds() - start


def start_time(command: list[str], directory: Path, stack: str) -> str:
    result, seconds = measure(command, directory, stack)
    return f"{seconds:.1f} s" if result.returncode == 0 else "failed"


def report(stack: str, project: Path, eddy: str, seeds: int) -> bool:
    """Prints the row of a stack. Returns whether all seeds passed."""
    script = str(project / f"{stack}.sh")
    version = re.search(r"\d+\.\d+", measure(["sh", script, "version"], project, stack)[0].stdout)
    if version is None:
        print(f"Skipped {stack}, because it is not installed.", file=sys.stderr)
        return False
    subprocess.run(["sh", script, "build"], cwd=project, stdout=subprocess.DEVNULL, check=True)
    with tempfile.TemporaryDirectory() as data:
        isolated = ["unshare", "--net", "--pid", "--fork", "--mount-proc"]
        native = start_time([*isolated, "sh", "-c", NATIVE_START, script], Path(data), stack)
    simulate = [eddy, "simulate", "--keep-data", "0"]
    start = start_time([*simulate, "--run", "client: true"], project, stack)
    use = f"timeout 5 sh /app/{stack}.sh use"
    test = f"client: for i in 1 2 3 4 5; do {use}; sleep 2; done; until {use}; do sleep 2; done"
    passed, times = 0, []
    for seed in range(1, seeds + 1):
        result, seconds = measure([*simulate, "--run", test, "--swarm", "--seed", str(seed), "--verify"], project, stack)
        # --verify runs the seed twice.
        times.append(seconds / 2)
        log = project / "store/latest/node-logs/server.log"
        is_known = result.returncode == 1 and KNOWN_CRASH in log.read_text(errors="replace")
        # The code 2 is Unknown, as when a power loss hits a server that stores nothing.
        if (result.returncode in (0, 2) or is_known) and "reproducible: yes" in result.stdout:
            passed += 1
        else:
            print(f"{stack}, seed {seed}:\n{result.stdout}{result.stderr}", file=sys.stderr)
    print(f"| {stack} {version[0]} | {passed} of {seeds} | {native} | {start} | {statistics.median(times):.1f} s |", flush=True)
    return passed == seeds and start != "failed"


def main() -> int:
    names = sorted(script.stem for script in STACKS.glob("*.sh"))
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--eddy", default=".build/release/eddy", help="default: %(default)s")
    parser.add_argument("--stack", nargs="+", choices=names, default=names, help="default: all")
    parser.add_argument("--seeds", type=int, default=10, help="default: %(default)s")
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    print("| Stack | Reproducible seeds | Native start | Simulated start | Median seed |\n| --- | --- | --- | --- | --- |")
    with tempfile.TemporaryDirectory() as directory:
        project = Path(shutil.copytree(STACKS, directory, dirs_exist_ok=True))
        results = [report(stack, project, os.path.abspath(options.eddy), options.seeds) for stack in options.stack]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
