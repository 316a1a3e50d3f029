#!/usr/bin/env python3
"""Checks that the Raft lab finds planted bugs, and that correct nodes pass.

Each schedule runs with its first bug in bugs.py, or with a correct node if it has none. With --all, it runs with all of
its bugs and with a correct node.

Uses the `eddy` on PATH. If a change to Eddy or to a schedule hides a bug from its seed, measure the bug's detection rate
with `make raft-lab-figures` before you choose another seed in bugs.py.
"""

import argparse
import itertools
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[3] / "Benchmarks/Bugs"))

from bugs import BUGS, UNDETECTED, Bug
from raft.switches import MISTAKES
from raft_schedules import STEPS, schedules
from raft_variants import VARIANTS, must_pass


def cases():
    for bug in BUGS:
        yield schedules(bug.step)[bug.schedule], bug.switch.split("+"), bug.seed, bug.anomaly
    variants = itertools.cycle([[], *(variant.split("+") for variant in VARIANTS)])
    for step in STEPS:
        for index, schedule in enumerate(schedules(step).values()):
            if schedule.name == "long-repair":
                # The slowest node that chapter 3 allows.
                yield schedule, ["batch-10", "reads-in-log"], 1, None
            elif index % 3 == 2 and 2 <= step <= 6:
                yield schedule, [f"step-{step}"], 1, None
            else:
                yield schedule, next(switches for switches in variants if must_pass(schedule, switches)), 1, None


def sample(all_cases):
    """The first case of each schedule, and the slowest correct node."""
    seen = set()
    for case in all_cases:
        schedule = case[0]
        if (schedule.step, schedule.name) not in seen or schedule.name == "long-repair":
            yield case
        seen.add((schedule.step, schedule.name))


def check(case):
    schedule, switches, seed, expected = case
    [found] = schedule.run(switches, seed, 1)
    if found != expected:
        print(
            f"Expected {expected or 'a pass'}, but got {found or 'a pass'}:\n"
            f"  eddy challenge raft-{schedule.step} --schedule {schedule.name} --seeds {seed}..{seed} "
            f"--bin Tester/Tests/Scripts/RaftLab/reference.py -- {' '.join(switches)}",
            flush=True,
        )
    return found == expected


def first_sentence(bug: Bug) -> str | None:
    """The start of the explanation that a learner sees; None if the run does not fail."""
    schedule = schedules(bug.step)[bug.schedule]
    with tempfile.TemporaryDirectory() as store:
        flags = ["--seed", str(bug.seed), "--store", store, "--bin", sys.executable]
        command = [*schedule.command, *flags, "--", *schedule.reference_arguments(bug.switch.split("+"))]
        output = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    match = re.search(r"^(?:FAILED|error:) +(.*?(?:\.(?= )|$))", output, re.MULTILINE)
    return match[1] if match else None


def print_table() -> int:
    print("| mistake | step | first sentence |\n| --- | --- | --- |")
    sentences = []
    for bug in BUGS:
        sentences.append(first_sentence(bug))
        text = (sentences[-1] or "NOT FOUND").replace("|", "\\|")
        print(f"| `{bug.switch}`: {bug.description} | {bug.step} (`{bug.schedule}`) | {text} |", flush=True)
    for switch, reason in UNDETECTED.items():
        print(f"| `{switch}` | none | Not found. {reason} |")
    return 0 if all(sentences) else 1


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--table", action="store_true", help="print each mistake with its step and Eddy's first sentence")
    parser.add_argument("--all", action="store_true", help="run every bug, and a correct node on every schedule")
    options = parser.parse_args()
    if options.table:
        return print_table()
    if unlisted := MISTAKES.keys() - {bug.switch for bug in BUGS} - UNDETECTED.keys():
        sys.exit(f"Add these mistakes to bugs.py: {', '.join(sorted(unlisted))}")
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(check, cases() if options.all else sample(cases())))
    print(f"Raft lab: {sum(results)} of {len(results)} runs gave the expected result.")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
