#!/usr/bin/env python3
"""Usage: run.py LOG -- COMMAND... [-- COMMAND...]

Runs Swift test executables concurrently, and writes their output to LOG. Prints failures as they happen, and a summary.
"""

import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from itertools import groupby
from typing import TextIO

# Swift Testing colors what it writes to a pipe.
COLOR = re.compile(r"\x1b\[[\d;]*m")
# Swift Testing begins each event with a symbol. Lines that begin with ↳, or with no symbol, continue an event.
EVENT = re.compile(r"[◇✔✘━➜⚠] ")
TEST = re.compile(r'. Test (\S+\)|".*?")(?: with \d+ test cases?)? (started|passed|failed|skipped|was cancelled)(.*)')
END = re.compile(r". Test run with \d+ test")
# What Tests/TestSupport prints.
SKIPPED_CASE = re.compile(r"Skipped a test case: (.*)")
CRASH = re.compile(r"Fatal error|Precondition failed|\*\*\* (Signal|Program crashed)")
# The exit code of a test executable whose filter matches nothing.
NO_TESTS = os.EX_UNAVAILABLE
# The number of lines that are shown of a process that has crashed.
EXCERPT = 60
PROGRESS_SECONDS = float(os.environ.get("EDDY_PROGRESS_SECONDS", "15"))


class TestProcess:
    """A test executable, and what it has reported so far."""

    def __init__(self, command: list[str], log: TextIO) -> None:
        self.events: Counter[str] = Counter()
        self.unfinished: Counter[str] = Counter()
        self.skip_reasons: Counter[str] = Counter()
        self.other_lines: list[str] = []
        self.reached_end = False
        self.process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            encoding="utf-8", errors="replace",
        )
        self.reader = threading.Thread(target=self.read, args=[log], daemon=True)
        self.reader.start()

    def read(self, log: TextIO) -> None:
        in_issue = in_case = False
        for colored in self.process.stdout or []:
            line = COLOR.sub("", colored)
            log.write(line)
            if EVENT.match(line):
                in_issue = line.startswith("✘") and " recorded an issue" in line
                in_case = line.startswith("◇ Test case passing ")
            if in_issue:
                print(line, end="", flush=True)
            elif in_case:
                # The arguments of a case can span lines, and look like a crash.
                in_case = not line.endswith(" started.\n")
            else:
                self.count(line)

    def count(self, line: str) -> None:
        if test := TEST.match(line):
            name, event, rest = test.groups()
            self.events[event] += 1
            if event == "skipped":
                self.skip_reasons[rest.strip(':. "') or name] += 1
            else:
                self.unfinished[name] += 1 if event == "started" else -1
        elif case := SKIPPED_CASE.match(line):
            self.skip_reasons[case[1]] += 1
        elif END.match(line):
            self.reached_end = True
        elif not EVENT.match(line):
            self.other_lines.append(line)

    def has_passed(self) -> bool:
        return self.reached_end and self.process.returncode in (0, NO_TESTS) and not self.events["failed"]

    def explain_exit(self) -> None:
        lines = self.other_lines
        start = next((number for number, line in enumerate(lines) if CRASH.search(line)), max(0, len(lines) - EXCERPT))
        print("".join(lines[start : start + EXCERPT]) + f"A test process exited with code {self.process.returncode}.")
        if names := sorted(+self.unfinished):
            print(f"{len(names)} tests had not finished: {', '.join(names[:10])}{', …' if len(names) > 10 else ''}")


def main(log: TextIO, commands: list[list[str]]) -> int:
    start = time.monotonic()
    runs: list[TestProcess] = []

    def interrupt(_signal: int, _frame: object) -> None:
        """Stops the tests, so that the report shows which had not finished."""
        for run in runs:
            run.process.terminate()

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, interrupt)
    runs.extend(TestProcess(command, log) for command in commands)

    def status() -> str:
        passed, failed, skipped = (sum(run.events[event] for run in runs) for event in ("passed", "failed", "skipped"))
        return f"{passed} tests passed, {failed} failed, {skipped} skipped. Time: {time.monotonic() - start:.0f} s."

    for run in runs:
        while run.process.returncode is None:
            try:
                run.process.wait(PROGRESS_SECONDS)
            except subprocess.TimeoutExpired:
                print(status(), flush=True)
        # A program that a crashed test has left behind can keep the pipe open.
        run.reader.join(10)
        if not run.has_passed() and not (run.reached_end and run.events["failed"]):
            run.explain_exit()

    for reason, count in sorted(sum((run.skip_reasons for run in runs), Counter()).items()):
        print(f"Skipped {count}: {reason}")
    has_passed = all(run.has_passed() for run in runs)
    if has_passed and not any(run.events["passed"] for run in runs):
        print("No test ran.")
        has_passed = False
    print(f"{'OK' if has_passed else 'FAILED'}: {status()} Log: {log.name}")
    return 0 if has_passed else 1


if __name__ == "__main__":
    if len(sys.argv) < 4 or sys.argv[2] != "--":
        sys.exit(__doc__)
    groups = groupby(sys.argv[3:], lambda word: word == "--")
    with open(sys.argv[1], "w", buffering=1, encoding="utf-8") as file:
        sys.exit(main(file, [list(words) for is_separator, words in groups if not is_separator]))
