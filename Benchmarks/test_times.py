#!/usr/bin/env python3
"""Runs the Swift tests one after another, and prints the CPU time of the slowest suites and tests: test_times.py COMMAND...

The times include the processes that a test has waited for.
"""

import json
import os
import subprocess
import sys
from collections import Counter
from pathlib import Path

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
ROWS = 25


def ticks(process: int) -> int:
    return sum(map(int, Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[11:15]))


def print_table(title: str, times: Counter[str]) -> None:
    print(f"\nCPU seconds  {title}")
    for name, count in [*times.most_common(ROWS), ("total", times.total())]:
        print(f"{count / TICKS_PER_SECOND:11.1f}  {name}")


def main(command: list[str]) -> int:
    suites: Counter[str] = Counter()
    tests: Counter[str] = Counter()
    reader, writer = os.pipe()
    flags = ["--no-parallel", "--quiet", "--event-stream-version", "0", "--event-stream-output-path", f"/dev/fd/{writer}"]
    with subprocess.Popen(command + flags, pass_fds=[writer]) as process, open(reader) as events:
        os.close(writer)
        start = 0
        for line in events:
            event = json.loads(line)["payload"]
            # The ID of a test is SUITE/FUNCTION/LOCATION. The ID of a suite has no location.
            name, _, location = event.get("testID", "").rpartition("/")
            if event["kind"] == "testStarted":
                start = ticks(process.pid)
            elif event["kind"] == "testEnded" and ".swift:" in location:
                tests[name] = ticks(process.pid) - start
                suites[name.partition("/`")[0] if "/`" in name else name.rpartition("/")[0]] += tests[name]
    print_table("suite", suites)
    print_table("test", tests)
    return process.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
