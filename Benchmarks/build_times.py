#!/usr/bin/env python3
"""Runs a build and prints its CPU time per module as a Markdown table: build_times.py COMMAND...

The script samples the processes of the build through /proc, so the build runs with its usual flags.
"""

import os
import re
import resource
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

SAMPLE_INTERVAL = 0.05
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
# The Swift compiler names its module. The C compiler writes into the directory MODULE.build.
MODULE = re.compile(r"\0-module-name\0(\w+)|\0-o\0[^\0]*/(\w+)\.build/")
# Modules below this number of seconds share one row.
SMALLEST_ROW = 1.0


def descendants(process: int) -> Iterator[int]:
    try:
        lists = [task.read_text() for task in Path(f"/proc/{process}/task").glob("*/children")]
    except OSError:
        return
    for child in map(int, " ".join(lists).split()):
        yield child
        yield from descendants(child)


def sample(process: int) -> tuple[str, float] | None:
    """The module that a process compiles and its CPU time so far. None if it is no compiler, or has ended."""
    try:
        command = Path(f"/proc/{process}/cmdline").read_text(errors="replace")
        status = Path(f"/proc/{process}/stat").read_text(errors="replace")
    except OSError:
        return None
    match = MODULE.search(command)
    if match is None:
        return None
    user, system = status.rpartition(")")[2].split()[11:13]
    return match[1] or match[2], (int(user) + int(system)) / TICKS_PER_SECOND


def main(command: list[str]) -> int:
    start = time.monotonic()
    build = subprocess.Popen(command, stdout=sys.stderr)
    compilers: dict[tuple[int, str], float] = {}
    while build.poll() is None:
        for process in descendants(build.pid):
            if found := sample(process):
                compilers[process, found[0]] = found[1]
        time.sleep(SAMPLE_INTERVAL)
    if build.returncode != 0:
        print("The build failed.", file=sys.stderr)
        return 1

    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    total = usage.ru_utime + usage.ru_stime
    modules: Counter[str] = Counter()
    for (_, module), seconds in compilers.items():
        modules[module] += round(seconds * 1000)
    rows = [(module, ms / 1000) for module, ms in modules.most_common() if ms / 1000 >= SMALLEST_ROW]
    rows.append(("small modules, linker, SwiftPM", total - sum(seconds for _, seconds in rows)))
    print(f"| {'module':<30} | CPU seconds |  share |\n| {'-' * 30} | ----------: | -----: |")
    for name, seconds in [*rows, ("total", total)]:
        print(f"| {name:<30} | {seconds:>11.1f} | {seconds / total:>6.1%} |")
    print(f"\nElapsed time: {time.monotonic() - start:.0f} s on {len(os.sched_getaffinity(0))} cores.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
