#!/usr/bin/env python3
"""Runs the Swift tests for `make test`, writes their output to a log, and prints only the failures and a summary."""

import argparse
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

# These tests wait for programs, and block one of the few threads of their process meanwhile. So each group gets a
# separate process, and a last process runs all other tests.
GROUPS = [r"^VirtualProcessesTests\.", r"^CommandLineTests\.[A-M]", r"^CommandLineTests\.[^A-M]"]

# Swift Testing begins each event with a symbol. Lines that begin with ↳, or with no symbol, continue an event.
EVENT = re.compile(r"^(?=[◇✔✘━➜⚠] )", re.MULTILINE)
TEST = re.compile(r"(.) Test (\S+\)|\"[^\"]*\")(?: with \d+ test cases?)? (started|passed|failed|skipped)")
END = re.compile(r". Test run with (\d+) tests? ")
# What Tests/Skipping prints.
SKIPPED_CASE = re.compile(r"^Skipped a test case: (.*)$", re.MULTILINE)
CRASH = re.compile(r"Fatal error|Precondition failed|\*\*\* (Signal|Program crashed)")
# The number of lines that are shown of a process that has crashed.
EXCERPT = 60


@dataclass
class Outcome:
    """What one test process has reported."""

    # The number of tests, including the skipped tests; None if the process did not reach its end.
    count: int | None = None
    failed: list[str] = field(default_factory=list)
    issues: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    running: Counter[str] = field(default_factory=Counter)


def parse(output: str) -> Outcome:
    outcome = Outcome()
    for event in EVENT.split(output):
        if end := END.match(event):
            outcome.count = int(end[1])
        elif event.startswith("✘") and " recorded an issue" in event:
            outcome.issues.append(event.rstrip())
        elif test := TEST.match(event):
            name, what = test[2], test[3]
            outcome.running[name] += {"started": 1, "skipped": 0}.get(what, -1)
            if what == "failed":
                outcome.failed.append(name)
            elif what == "skipped":
                reason = event.partition("\n")[0][test.end() :].strip(':. "')
                outcome.skipped.append(reason or name)
    return outcome


def describe_failure(outcome: Outcome, output: str, code: int) -> list[str]:
    """What to print about a process. The list is empty if all of its tests passed."""
    if outcome.issues and outcome.count is not None:
        return outcome.issues
    if code == 0 and outcome.count is not None and not outcome.failed:
        return []
    running = sorted(+outcome.running)
    other = [line for line in output.splitlines() if not line.startswith(("◇", "✔"))]
    start = next((number for number, line in enumerate(other) if CRASH.search(line)), max(0, len(other) - EXCERPT))
    shown = ", ".join(running[:10]) + (", …" if len(running) > 10 else "")
    return [
        *outcome.issues,
        *other[start : start + EXCERPT],
        f"A test process exited with code {code}." + (f" {len(running)} tests had not finished: {shown}" if running else ""),
    ]


def run(command: list[str], selections: list[list[str]]) -> list[tuple[str, int]]:
    """Runs one process for each selection concurrently. Returns the output and the exit code of each process."""
    with ExitStack() as stack:
        files = [stack.enter_context(tempfile.TemporaryFile()) for _ in selections]
        processes = [
            stack.enter_context(subprocess.Popen([*command, "--ignore-lock", *selection], stdout=file, stderr=file))
            for selection, file in zip(selections, files, strict=True)
        ]

        def interrupt(_signal: int, _frame: object) -> None:
            """Stops the tests, so that the report shows which tests were still running."""
            for process in processes:
                process.send_signal(signal.SIGINT)

        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, interrupt)
        results = []
        for process, file in zip(processes, files, strict=True):
            code = process.wait()
            file.seek(0)
            results.append((file.read().decode(errors="replace"), code))
        return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--log", type=Path, required=True, help="the file for the full output")
    parser.add_argument("--filter", help="a regular expression that selects tests")
    parser.add_argument("command", nargs="+", help="`swift test` with its flags, after --")
    arguments = parser.parse_args()

    rest = [word for group in GROUPS for word in ("--skip", group)]
    selections = [["--filter", arguments.filter]] if arguments.filter else [["--filter", g] for g in GROUPS] + [rest]
    start = time.monotonic()
    results = run(arguments.command, selections)
    arguments.log.write_text("".join(output for output, _ in results))

    outcomes = [parse(output) for output, _ in results]
    failures = [line for outcome, result in zip(outcomes, results, strict=True) for line in describe_failure(outcome, *result)]
    skipped = Counter(reason for outcome in outcomes for reason in outcome.skipped)
    failed = sum(len(outcome.failed) for outcome in outcomes)
    passed = sum(outcome.count or 0 for outcome in outcomes) - failed - skipped.total()
    cases = Counter(reason for output, _ in results for reason in SKIPPED_CASE.findall(output))
    if not failures and passed <= 0:
        failures = ["No test ran."]
    for line in failures or [f"Skipped {count}: {reason}" for reason, count in sorted((skipped + cases).items())]:
        print(line)
    print(
        f"{'FAILED' if failures else 'OK'}: {max(passed, 0)} tests passed, {failed} failed, {skipped.total()} skipped"
        + (f"; {cases.total()} cases of parameterized tests skipped" if cases else "")
        + f". Time: {time.monotonic() - start:.0f} s. Log: {arguments.log}"
    )
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
