#!/usr/bin/env python3
"""Runs the Swift tests and writes their output to a log. Prints progress, failures and a summary."""

import argparse
import os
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

# The attribute of a test that `make test` skips or samples. Swift Testing cannot select tests by their traits, but it can
# by their locations.
LONG = re.compile(r"\.long[,)\n]|\bsample\(")
LONG_TEST = re.compile(rf"@Test\((?:(?!\bfunc\s+[\w`]).)*?(?:{LONG.pattern})", re.DOTALL)
# The exit code of a test executable whose filter matches nothing.
NO_TESTS = os.EX_UNAVAILABLE

# Swift Testing begins each event with a symbol. Lines that begin with ↳, or with no symbol, continue an event.
EVENT = re.compile(r"^(?=[◇✔✘━➜⚠] )", re.MULTILINE)
TEST = re.compile(r"(.) Test (\S+\)|\"[^\"]*\")(?: with \d+ test cases?)? (started|passed|failed|skipped)")
END = re.compile(r". Test run with (\d+) tests? ")
# The end of a case is not reported.
CASE = re.compile(r"^◇ Test case passing ", re.MULTILINE)
# What Tests/Support/Skipping prints.
SKIPPED_CASE = re.compile(r"^Skipped a test case: (.*)$", re.MULTILINE)
CRASH = re.compile(r"Fatal error|Precondition failed|\*\*\* (Signal|Program crashed)")
# The number of lines that are shown of a process that has crashed.
EXCERPT = 60
PROGRESS_SECONDS = float(os.environ.get("EDDY_PROGRESS_SECONDS", "15"))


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


def print_progress(outputs: list[str], seconds: float) -> None:
    events = Counter(test[3] for output in outputs for test in TEST.finditer(output))
    line = f"{events['passed']} tests passed and {events['failed']} failed after {seconds:.0f} s"
    # Results arrive in bursts that can be minutes apart, while cases keep starting.
    if cases := sum(len(CASE.findall(output)) for output in outputs):
        line += f"; {cases} cases started"
    if waiting := sum((+parse(output).running).total() for output in outputs):
        line += f"; {waiting} tests await their results"
    print(line, flush=True)


def environment(directory: Path) -> dict[str, str]:
    # The tests start hundreds of Python nodes. A version manager's wrapper would take longer than most of them run.
    (directory / "python3").symlink_to(sys.executable)
    directory.chmod(0o755)
    # Without a limit, Swift Testing starts all tests at once, and reports most results only at the end.
    limit = {"SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH": str(max(6, len(os.sched_getaffinity(0))))}
    return {**limit, **os.environ, "PATH": f"{directory}{os.pathsep}{os.environ['PATH']}"}


def run(commands: list[list[str]]) -> list[tuple[str, int]]:
    """Runs the commands concurrently. Returns the output and the exit code of each process."""
    with ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="eddy-tests-")))
        variables = environment(directory)
        logs = [directory / f"{number}.log" for number in range(len(commands))]
        processes = []
        for command, log in zip(commands, logs, strict=True):
            with log.open("wb") as file:
                process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file, env=variables)
            processes.append(stack.enter_context(process))

        def outputs() -> list[str]:
            return [log.read_text(encoding="utf-8", errors="replace") for log in logs]

        def interrupt(_signal: int, _frame: object) -> None:
            """Stops the tests, so that the report shows which tests were still running."""
            for process in processes:
                process.terminate()

        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, interrupt)
        start = time.monotonic()
        for process in processes:
            while process.returncode is None:
                try:
                    process.wait(PROGRESS_SECONDS)
                except subprocess.TimeoutExpired:
                    print_progress(outputs(), time.monotonic() - start)
        return [(output, process.returncode) for output, process in zip(outputs(), processes, strict=True)]


def long_selections(excluded_targets: list[str]) -> list[list[str]]:
    """For each group, a filter with the locations of its long tests."""
    root = Path(__file__).parent
    locations: dict[str | None, list[str]] = {}
    for path in sorted(root.glob("*Tests/**/*.swift")):
        target = path.relative_to(root).parts[0]
        if target in excluded_targets:
            continue
        text = path.read_text(encoding="utf-8")
        lines = [str(text.count("\n", 0, test.start()) + 1) for test in LONG_TEST.finditer(text)]
        if len(lines) != len(LONG.findall(text)):
            sys.exit(f"{path}: use .long or sample(…) only within @Test(…), and once per test, so that make test-long finds it.")
        if lines:
            group = next((group for group in GROUPS if re.match(group, f"{target}.{path.name}")), None)
            locations.setdefault(group, []).append(f"{re.escape(path.name)}:(?:{'|'.join(lines)})")
    return [["--filter", f"/(?:{'|'.join(group)}):"] for group in locations.values()]


def plan(command: list[str], pattern: str | None, long: list[str] | None) -> list[list[str]]:
    """The commands that together run the requested tests."""
    chosen = ["--filter", pattern] if pattern else []
    if long:
        executable, *targets = long
        selections = [chosen] if chosen else long_selections(targets)
        others = [[*command, *selection, "--skip", rf"^(?:{'|'.join(targets)})\."] for selection in selections]
        return [*others, [executable, "--testing-library", "swift-testing", *chosen]]
    if chosen:
        return [command + chosen]
    return [[*command, "--filter", group] for group in GROUPS] + [[*command, "--skip", "|".join(GROUPS)]]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--log", type=Path, required=True, help="the file for the full output")
    parser.add_argument("--filter", help="a regular expression that selects tests")
    parser.add_argument(
        "--long", nargs="+", metavar=("EXECUTABLE", "TARGET"),
        help="run the command's long tests, and all tests of the targets that a second executable contains",
    )
    parser.add_argument("command", nargs="+", help="a test executable or `swift test`, with its flags, after --")
    arguments = parser.parse_args()

    start = time.monotonic()
    results = run(plan(arguments.command, arguments.filter, arguments.long))
    if arguments.filter:
        results = [(output, 0 if code == NO_TESTS else code) for output, code in results]
    arguments.log.write_text("".join(output for output, _ in results))

    outcomes = [parse(output) for output, _ in results]
    failures = [line for outcome, result in zip(outcomes, results, strict=True) for line in describe_failure(outcome, *result)]
    skipped = Counter(reason for outcome in outcomes for reason in outcome.skipped)
    failed = sum(len(outcome.failed) for outcome in outcomes)
    passed = sum(outcome.count or 0 for outcome in outcomes) - failed - skipped.total()
    cases = Counter(reason for output, _ in results for reason in SKIPPED_CASE.findall(output))
    if not failures and passed <= 0:
        failures = ["No test ran.", *(f"Skipped {count}: {reason}" for reason, count in skipped.items())]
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
