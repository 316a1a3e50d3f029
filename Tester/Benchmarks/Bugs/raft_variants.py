#!/usr/bin/env python3
"""Checks that correct variants of the reference node pass many seeds of each schedule of the Raft lab.

Uses the `eddy` on PATH, and prints a line per variant and schedule. The whole sweep takes hours of CPU time, so select a
part with the flags.
"""

import argparse
import os
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from raft_schedules import INCOMPLETE, STEPS, Schedule, schedules

# Switches of reference.py, joined by "+". Without switches, the node has neither pre-vote nor pipelining.
VARIANTS = [
    "batch-10+reads-in-log",
    "pre-vote",
    "batch-1+reads-in-log+eager-sync",
    "batch-unlimited+empty-entry+txn-in-log+few-sessions",
    "noisy-logs+trusts-match",
    "pipelining+empty-entry",
    "heartbeat-only",
]
# The switches that miss a limit which the step's chapter states.
EXEMPT = {
    (3, "long-repair"): {"batch-1"},
    (6, "crossing-snapshots"): {"batch-1"},
    (7, "speed"): {"batch-1", "reads-in-log", "pipelining"},
}


def must_pass(schedule: Schedule, switches: list[str]) -> bool:
    return EXEMPT.get((schedule.step, schedule.name), set()).isdisjoint(switches)


def failures(schedule: Schedule, switches: list[str], seeds: range) -> Iterator[str]:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        findings = list(pool.map(lambda seed: schedule.run(switches, seed, 1)[0], seeds))
    # As in a step, one seed with the required faults and situations is enough.
    accepted = {None, INCOMPLETE} if None in findings else {None}
    return (f"seed {seed}: {finding}" for seed, finding in zip(seeds, findings, strict=True) if finding not in accepted)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--variant", nargs="+", default=VARIANTS, help="switches joined by + (default: %(default)s)")
    parser.add_argument("--step", nargs="+", type=int, choices=STEPS, default=STEPS, help="default: all")
    parser.add_argument("--seeds", type=int, default=100, help="seeds per schedule (default: %(default)s)")
    parser.add_argument("--first-seed", type=int, default=1, help="default: %(default)s")
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    seeds = range(options.first_seed, options.first_seed + options.seeds)
    status = 0
    for variant in options.variant:
        switches = variant.split("+")
        for schedule in (schedule for step in options.step for schedule in schedules(step).values()):
            if not must_pass(schedule, switches):
                result = "skipped, because the variant misses a stated limit"
            elif found := list(failures(schedule, switches, seeds)):
                result, status = "FAILED " + "; ".join(found), 1
            else:
                result = "passed"
            print(f"{variant} raft-{schedule.step} {schedule.name}: {result}", flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
