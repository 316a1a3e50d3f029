#!/usr/bin/env python3
"""Checks that the Raft lab finds each planted bug, and that a correct node passes one seed of every schedule.

Uses the `eddy` on PATH. If a change to Eddy or to a schedule hides a bug from its seed, measure the bug's detection rate
with `make raft-lab-figures` before you choose another seed in bugs.py.
"""

import itertools
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[2] / "Benchmarks"))

from bugs import BUGS
from raft_schedules import STEPS, schedules


def cases():
    for bug in BUGS:
        yield schedules(bug.step)[bug.schedule], [bug.switch], bug.seed, bug.anomaly
    for step in STEPS:
        nodes = [[], ["pre-vote"], [f"step-{step}" if 2 <= step <= 6 else "heartbeat-only"]]
        for schedule, switches in zip(schedules(step).values(), itertools.cycle(nodes)):
            yield schedule, switches, 1, None


def check(case):
    schedule, switches, seed, expected = case
    [found] = schedule.run(switches, seed, 1)
    if found != expected:
        print(
            f"Expected {expected or 'a pass'}, but got {found or 'a pass'}:\n"
            f"  eddy challenge raft-{schedule.step} --schedule {schedule.name} --seeds {seed}..{seed} "
            f"--bin Tests/RaftLab/reference.py -- {' '.join(switches)}",
            flush=True,
        )
    return found == expected


def main():
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(check, cases()))
    print(f"Raft lab: {sum(results)} of {len(results)} runs gave the expected result.")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
