#!/usr/bin/env python3
"""Counts the seeds that lose the races of races.c, for each order of threads, and writes them to Tester/Benchmarks/Bugs/Results/search.md.

The counts follow from the seeds, and from the version of the C library. `make search-figures` runs it.
"""

import re
import subprocess
import sys
import tempfile

from common import EDDY, HERE, ROOT
from search_page import write_section

SEEDS = 1000
RACES = {
    "update": "two threads each read a total, and write the total one system call later",
    "publication": "a thread sets a ready flag one system call before it writes the data",
    "test": "a thread checks a pointer, and another thread then clears the pointer for one system call",
    "start": "after 200 system calls, a thread uses data that another thread has not initialized yet",
}
ORDERS = ["", "--random-schedule", "--thread-priorities"]


def count(program: str, race: str, order: str) -> int:
    """The number of seeds whose run is invalid. Each run has one request."""
    command = [
        str(EDDY), "simulate", "-w", "echo", "--bin", program, "--node-count", "1", "--rate", "1", "--time-limit", "1",
        "--operations", "1", "--seeds", f"1..{SEEDS}", *order.split(), "--", race]
    with tempfile.TemporaryDirectory() as folder:
        result = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    found = re.search(rf"^{SEEDS} seeds, (\d+) failing$", result.stdout, re.MULTILINE)
    if not found:
        sys.exit(f"{' '.join(command)}\n{result.stdout[-2000:]}")
    return int(found[1])


def main() -> None:
    rows = [
        "Each run has one race condition between two threads of a C program, `Tester/Benchmarks/Bugs/races.c`. For each thread\n"
        f"scheduler, the table counts how many of {SEEDS:,} seeds expose the race.", "",
        "| race | default (threads take turns) | `--random-schedule` | `--thread-priorities` |", "| --- | --- | --- | --- |"]
    with tempfile.TemporaryDirectory() as folder:
        program = f"{folder}/races"
        subprocess.run(
            ["cc", "-O1", "-pthread", f"-I{ROOT}/Examples/Nodes/C", f"{HERE}/races.c", "-o", program], check=True)
        for race, text in RACES.items():
            rows.append(f"| {text} | {' | '.join(str(count(program, race, order)) for order in ORDERS)} |")
            print(rows[-1], flush=True)
    write_section("Threads", rows)


if __name__ == "__main__":
    main()
