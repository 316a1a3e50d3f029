#!/usr/bin/env python3
"""Measures whether correct nodes pass the Raft lab, and how often the lab finds each planted bug.

Writes Tester/Benchmarks/Bugs/Results/raft-lab.md, and uses the `eddy` and `eddy-node` on PATH.
"""

import argparse
import os
import platform
import re
import runpy
import subprocess
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from common import DOCUMENTS
from raft_schedules import INCOMPLETE, REFERENCE, STEPS, Schedule, schedules

PAGE = DOCUMENTS / "raft-lab.md"
# The schedules were tuned on seeds below 100.
FIRST_SEED = 1001

TEXT = """\
# Raft lab benchmarks

This page shows whether correct nodes pass the [Raft lab](../../../../docs/reference/raft-lab.md), and how often the lab finds
planted bugs. `make raft-lab-figures` generates the page. It takes each schedule's flags from
`eddy challenge raft-N --list`, and runs them on `Tester/Tests/Scripts/RaftLab/reference.py`.
All seeds count up from {first_seed}, and none of them was used to tune the schedules.

Measured with Eddy {version} and Python {python} on {cpu}, with
`--attempts {attempts} --variant-seeds {variant_seeds} --daemon-seeds {daemon_seeds}`.

## Correct nodes

Each cell counts the runs that passed. The CPU time is for the reference node with the step's own number of seeds,
including Eddy's share. The variants of the reference are:

- `pre-vote` adds pre-vote, check-quorum and an empty entry at the start of each term.
- `heartbeat-only` sends entries only with heartbeats.
- `step-N` lacks what the steps after step N teach.

A run is `incomplete` if it has no failure, but a required fault or situation did not occur. A step still passes,
because it needs each fault and situation in only one seed.

| step | schedules | CPU time | `eddy-node` | reference | `pre-vote` | `heartbeat-only` | `step-N` |
| --- | --- | --- | --- | --- | --- | --- | --- |
{correct}

## Planted bugs

Each bug is a switch of the reference node. An attempt runs the whole step with its own seeds, and stops at its first
failure.

- **Failed** counts the attempts in which the step failed.
- **Named** counts the attempts in which the expected anomaly was reported first. Other findings are in parentheses.
- **Found by** is the schedule that failed most often.

| step | switch | the node | expected anomaly | failed | named | found by |
| --- | --- | --- | --- | --- | --- | --- |
{bugs}

## Limits

- For larger samples, pass `--attempts`, `--variant-seeds` and `--daemon-seeds` in `ARGS`.
- The schedules were tuned on these bugs in this node. The same bug in another node can be harder to find. For
  example, `crossing-snapshots` chooses the leader by pausing its voters, which does not work with pre-vote.
"""


def cpu_time() -> float:
    times = os.times()
    return times.children_user + times.children_system


def cpu_name() -> str:
    match = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    return match[1] if match else platform.machine()


def tally(findings: list[str | None], expected: str | None) -> str:
    others = Counter(finding for finding in findings if finding not in (expected, None))
    return f"{findings.count(expected)} of {len(findings)}" + "".join(f" ({n} `{name}`)" for name, n in others.items())


def step_cost(step: int) -> str:
    start = cpu_time()
    for schedule in schedules(step).values():
        schedule.run([], FIRST_SEED, schedule.seed_count)
    return f"{cpu_time() - start:.0f} s"


def correct_row(step: int, variant_seeds: int, daemon_seeds: int) -> list[object]:
    def passes(run: Callable[[Schedule], list[str | None]]) -> str:
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            return tally([finding for found in pool.map(run, schedules(step).values()) for finding in found], None)

    def variant(*switches: str) -> str:
        return passes(lambda schedule: schedule.run(list(switches), FIRST_SEED, variant_seeds))

    return [
        step, len(schedules(step)), step_cost(step),
        passes(lambda schedule: schedule.run_eddy_node(FIRST_SEED, daemon_seeds)),
        variant(), variant("pre-vote"), variant("heartbeat-only"), variant(f"step-{step}") if 2 <= step <= 6 else "",
    ]


def first_failure(step: int, switch: str, attempt: int) -> tuple[str, str] | None:
    """The first failing schedule of a step and its finding. No two attempts share a seed of a schedule."""
    for schedule in schedules(step).values():
        first_seed = FIRST_SEED + attempt * schedule.seed_count
        for seed in range(first_seed, first_seed + schedule.seed_count):
            [finding] = schedule.run(switch.split("+"), seed, 1)
            # A step continues if a fault had no effect in one seed.
            if finding and finding != INCOMPLETE:
                return schedule.name, finding
    return None


def bug_rows(attempts: int) -> Iterator[list[object]]:
    for bug in runpy.run_path(str(REFERENCE.with_name("bugs.py")))["BUGS"]:
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            results = list(pool.map(partial(first_failure, bug.step, bug.switch), range(attempts)))
        failures = Counter(result[0] for result in results if result)
        yield [
            bug.step, f"`{bug.switch}`", bug.description, f"`{bug.anomaly}`", f"{failures.total()} of {attempts}",
            tally([result[1] if result else None for result in results], bug.anomaly),
            f"`{failures.most_common(1)[0][0]}`" if failures else "",
        ]


def table(rows: Iterable[list[object]]) -> str:
    lines = []
    for row in rows:
        lines.append(f"| {' | '.join(map(str, row))} |")
        print(lines[-1], flush=True)
    return "\n".join(lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--attempts", type=int, default=20, help="runs of the step per bug (default: %(default)s)")
    parser.add_argument("--variant-seeds", type=int, default=5, help="seeds per variant and schedule (default: %(default)s)")
    parser.add_argument("--daemon-seeds", type=int, default=50, help="seeds of eddy-node per schedule (default: %(default)s)")
    options = parser.parse_args()
    PAGE.write_text(TEXT.format(
        first_seed=FIRST_SEED, python=platform.python_version(), cpu=cpu_name(), **vars(options),
        version=subprocess.check_output(["eddy", "--version"], text=True).strip(),
        bugs=table(bug_rows(options.attempts)),
        correct=table(correct_row(step, options.variant_seeds, options.daemon_seeds) for step in STEPS),
    ))


if __name__ == "__main__":
    main()
