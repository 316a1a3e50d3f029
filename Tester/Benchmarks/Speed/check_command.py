#!/usr/bin/env python3
"""Measures `eddy check` with every checker on `eddy_operation` lines, and compares Eddy with Porcupine.

`make checkers` puts these tables into the benchmark page. To print the tables without changing the page, run:

    python3 Tester/Benchmarks/Speed/check_command.py .build/release/eddy --counts 10000 --checkers lin-kv kv

The comparison runs only if the environment variable PORCUPINE is the path of a program that checks a history with
Porcupine. The program is not part of this repository. `$PORCUPINE CHECKER FILE` must print `Ok` or `Illegal` for `register`,
`lin-kv` and `kv`, and `$PORCUPINE --version` must print the version of Porcupine.
"""

import argparse
import json
import os
import resource
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import operations
from operations import CASES, TIMEOUT_FRACTION, check_flags

COUNTS = (100_000, 1_000_000)
COMPARED_CHECKERS = ("register", "lin-kv", "kv")
COMPARED_COUNT = 100_000
COMPARED_TIMEOUT_FRACTIONS = (0, TIMEOUT_FRACTION, 0.1)
COMPARISON_RUNS = 3
CPU_LIMIT_SECONDS = 30
MEMORY_LIMIT_GIB = 8
VERDICTS = ("Valid", "Invalid", "Unknown", "Ok", "Illegal")


@dataclass(frozen=True)
class Measurement:
    # One of VERDICTS, or the reason why the program reached no verdict.
    result: str
    seconds: float
    mebibytes: float

    @property
    def passed(self) -> bool:
        return self.result in ("Valid", "Ok")

    def cells(self) -> tuple[str, str]:
        """The CPU time and the peak memory. Any result other than a pass is shown with the time."""
        return f"{self.seconds:.2f} s" + ("" if self.passed else f" ({self.result})"), f"{self.mebibytes:,.0f} MiB"


def limit_resources() -> None:
    resource.setrlimit(resource.RLIMIT_CPU, (CPU_LIMIT_SECONDS, CPU_LIMIT_SECONDS))
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY_LIMIT_GIB << 30, MEMORY_LIMIT_GIB << 30))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def measure(command: Sequence[str | Path]) -> Measurement:
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", preexec_fn=limit_resources
    ) as process:
        assert process.stdout
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    seconds = usage.ru_utime + usage.ru_stime
    verdicts = [word for line in output.splitlines() if (word := line.partition(":")[0]) in VERDICTS]
    if verdicts and process.returncode >= 0:
        result = verdicts[-1]
    elif process.returncode == -signal.SIGKILL and seconds > 0.8 * CPU_LIMIT_SECONDS:
        result = "stopped at the time limit"
    elif "out of memory" in output or "cannot allocate memory" in output:
        result = "out of memory"
    else:
        result = f"failed with code {process.returncode}"
        print(output[-2000:], file=sys.stderr)
    return Measurement(result, seconds, usage.ru_maxrss / 1024)


def measure_eddy(eddy: Path, checker: str, history: Path) -> Measurement:
    return measure([eddy, "check", history, *check_flags(checker), "--output", history.parent / "report"])


def median(runs: Sequence[Measurement]) -> Measurement:
    """The median time and the median memory, or the first run that did not pass."""
    for run in runs:
        if not run.passed:
            return run
    return Measurement(
        runs[0].result, statistics.median(run.seconds for run in runs), statistics.median(run.mebibytes for run in runs))


def generate(path: Path, checker: str, count: int, timeout_fraction: float = TIMEOUT_FRACTION) -> None:
    # A separate process keeps this process small. Linux counts a parent's memory in the peak memory of its children.
    with path.open("w") as file:
        command = [sys.executable, operations.__file__, checker, str(count), "--timeouts", str(timeout_fraction)]
        subprocess.run(command, stdout=file, check=True)


def corrupt(path: Path) -> None:
    """Makes the last successful read of a history return a value that nobody wrote."""
    events = [json.loads(line)["eddy_operation"] for line in path.read_text().splitlines()]
    read = next(event for event in reversed(events) if event["type"] == "ok" and event["f"] in ("read", "get"))
    read["value"] = [read["value"][0], "never written"] if isinstance(read["value"], list) else "never written"
    path.write_text("".join(json.dumps({"eddy_operation": event}) + "\n" for event in events))


def paragraph(text: str) -> str:
    return textwrap.fill(text, 120, break_on_hyphens=False) + "\n"


def row(*cells: str) -> str:
    return "| " + " | ".join(cells) + " |"


def header(*columns: str) -> str:
    return row(*columns) + "\n" + row(*["---"] * len(columns))


def every_checker(eddy: Path, history: Path, checkers: Sequence[str], counts: Sequence[int]) -> Iterator[str]:
    yield "\n## Every checker on `eddy_operation` lines\n"
    yield paragraph(
        "`Tester/Benchmarks/Speed/operations.py` generates each history by simulating ten clients of a correct server. "
        f"The clients' operations overlap, and {TIMEOUT_FRACTION:.0%} of the operations time out. Half of the operations that "
        "time out take effect. Every line has the spacing of Python's `json.dumps`, a `process` and an epoch timestamp in "
        "nanoseconds.")
    yield paragraph(
        "Each measurement is one run of `eddy check`, including reading the file and writing the HTML report. CPU time is user "
        "time plus system time, and memory is the peak resident set size. The verdict is Valid unless the table shows another "
        f"result. A run is limited to {CPU_LIMIT_SECONDS} s of CPU time and {MEMORY_LIMIT_GIB} GiB of memory.")
    columns = [f"{quantity}, {count:,} operations" for count in counts for quantity in ("CPU time", "memory")]
    yield header("`--check`", "history", *columns)
    for checker in checkers:
        cells: list[str] = []
        for count in counts:
            generate(history, checker, count)
            cells += measure_eddy(eddy, checker, history).cells()
        yield row(f"`{' '.join((checker, *CASES[checker].flags))}`", CASES[checker].description, *cells)


def compare(eddy: Path, porcupine: str, checker: str, history: Path) -> tuple[Measurement, Measurement]:
    """The medians of Eddy and Porcupine. The programs take turns, so that noise affects both alike."""
    eddy_runs: list[Measurement] = []
    porcupine_runs: list[Measurement] = []
    for _ in range(COMPARISON_RUNS):
        if all(run.passed for run in eddy_runs):
            eddy_runs.append(measure_eddy(eddy, checker, history))
        if all(run.passed for run in porcupine_runs):
            porcupine_runs.append(measure([porcupine, checker, history]))
    return median(eddy_runs), median(porcupine_runs)


def comparison(eddy: Path, history: Path) -> Iterator[str]:
    yield "\n## Comparison with Porcupine\n"
    porcupine = shutil.which(os.environ.get("PORCUPINE", ""))
    if not porcupine:
        yield paragraph(
            "The comparison was skipped, because the environment variable `PORCUPINE` was not set to a program that checks "
            "histories with Porcupine. `Tester/Benchmarks/Speed/check_command.py` describes the program.").rstrip()
        return
    for checker in COMPARED_CHECKERS:
        generate(history, checker, 2000, timeout_fraction=0)
        corrupt(history)
        results = measure_eddy(eddy, checker, history).result, measure([porcupine, checker, history]).result
        if results != ("Invalid", "Illegal"):
            raise SystemExit(f"A corrupted {checker} history was not rejected. Eddy: {results[0]}. Porcupine: {results[1]}.")
    version = subprocess.run([porcupine, "--version"], check=True, capture_output=True, text=True).stdout.strip()
    yield paragraph(
        f"Eddy and Porcupine ({version}) check the same files: the histories described above, with {COMPARED_COUNT:,} "
        f"operations. The two programs take turns, and the table shows the median of {COMPARISON_RUNS} runs. "
        "CPU time is summed over all threads, and includes reading the file. Only Eddy writes an HTML report. The limits on "
        "time and memory are the same as above. Both programs first had to reject a corrupted history of each kind.")
    yield paragraph(
        "Porcupine is a library, so a small Go program, which is not part of this repository, reads the lines with `bufio` and "
        "`encoding/json`. Its model is partitioned by key and hashes its states. The Go program leaves out failed operations "
        "and reads that timed out, and treats a write that timed out as an operation that never returns.")
    yield header(
        "`--check`", "timeouts", "Eddy's CPU time", "Eddy's memory", "Porcupine's CPU time", "Porcupine's memory",
        "Porcupine's time divided by Eddy's")
    for checker in COMPARED_CHECKERS:
        for timeout_fraction in COMPARED_TIMEOUT_FRACTIONS:
            generate(history, checker, COMPARED_COUNT, timeout_fraction)
            ours, theirs = compare(eddy, porcupine, checker, history)
            ratio = f"{theirs.seconds / ours.seconds:.1f}" if ours.passed and theirs.passed else "not comparable"
            yield row(f"`{checker}`", f"{timeout_fraction:.0%}", *ours.cells(), *theirs.cells(), ratio)


def sections(eddy: Path, checkers: Sequence[str] = tuple(CASES), counts: Sequence[int] = COUNTS) -> Iterator[str]:
    """The Markdown of both sections. Each row of a table is yielded as soon as it has been measured."""
    with tempfile.TemporaryDirectory() as directory:
        history = Path(directory) / "operations.jsonl"
        yield from every_checker(eddy, history, checkers, counts)
        yield from comparison(eddy, history)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("eddy", type=Path, help="the eddy program to measure")
    parser.add_argument("--checkers", nargs="+", choices=CASES, default=list(CASES), metavar="CHECKER",
                        help="the checkers of the first table (default: all)")
    parser.add_argument("--counts", nargs="+", type=int, default=COUNTS, metavar="COUNT", help="the numbers of operations")
    arguments = parser.parse_args()
    for text in sections(arguments.eddy, arguments.checkers, arguments.counts):
        print(text, flush=True)


if __name__ == "__main__":
    main()
