#!/usr/bin/env python3
"""Runs the Swift tests one after another, and names those that are too slow to be short tests: test_times.py COMMAND...

The times are CPU times, and include the processes that a test has waited for.
"""

import json
import os
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
# The rule of CONTRIBUTING.md.
LIMIT_SECONDS = float(os.environ.get("EDDY_TEST_SECONDS", "1"))


def cpu_seconds(process: int) -> float:
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / TICKS_PER_SECOND


def measure(command: list[str]) -> tuple[dict[str, float], int]:
    """Returns the seconds of each test, with all its cases, and the exit code of the command."""
    tests: dict[str, float] = {}
    reader, writer = os.pipe()
    flags = ["--no-parallel", "--quiet", "--event-stream-version", "0", "--event-stream-output-path", f"/dev/fd/{writer}"]
    with subprocess.Popen(command + flags, pass_fds=[writer]) as process, open(reader) as events:
        os.close(writer)
        start = 0.0
        for line in events:
            event = json.loads(line)["payload"]
            # The ID of a test is MODULE.SUITE/FUNCTION/LOCATION. The ID of a suite has no location.
            name, _, location = event.get("testID", "").rpartition("/")
            if event["kind"] == "testStarted":
                start = cpu_seconds(process.pid)
            elif event["kind"] == "testEnded" and ".swift:" in location:
                tests[name] = cpu_seconds(process.pid) - start
    return tests, process.returncode


def print_table(title: str, times: dict[str, float]) -> None:
    print(f"\nCPU seconds  {title}")
    for name in sorted(times, key=lambda name: -times[name]):
        print(f"{times[name]:11.2f}  {name}")
    print(f"{sum(times.values()):11.2f}  total")


def main(command: list[str]) -> int:
    tests, code = measure(command)
    modules: dict[str, float] = defaultdict(float)
    for name, seconds in tests.items():
        modules[name.partition(".")[0]] += seconds
    print_table("module", modules)
    slow = {name: seconds for name, seconds in tests.items() if seconds > LIMIT_SECONDS}
    if slow:
        print_table("test", slow)
    print(f"\n{len(slow)} of {len(tests)} tests take more than {LIMIT_SECONDS:g} s.")
    if slow:
        print('Make them cheaper, or move them to the long tests. See "Long tests" in CONTRIBUTING.md.')
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
