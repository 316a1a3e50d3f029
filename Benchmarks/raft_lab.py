#!/usr/bin/env python3
"""Measures whether correct nodes pass the Raft lab, and how often the lab finds each planted bug.

Writes docs/internals/benchmarks/raft-lab.md, and uses the `eddy` on PATH.
"""

import argparse
import os
import platform
import re
import runpy
import subprocess
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path

from raft_schedules import REFERENCE, ROOT, STEPS, schedules

PAGE = ROOT / "docs/internals/benchmarks/raft-lab.md"
# The schedules were tuned on seeds below 100.
FIRST_SEED = 1001

TEXT = """\
# Raft lab benchmarks

This page shows whether correct nodes pass the [Raft lab](../../reference/raft-lab.md), and how often the lab finds
planted bugs. `make raft-lab-figures` generates the page. It takes each schedule's flags from
`eddy challenge raft-N --list`, and runs them on `Tests/RaftLab/reference.py`. All seeds count up from {first_seed}, and
none of them was used to tune the schedules.

Measured with Eddy {version} and Python {python}, one run at a time, on {cpu}.

## Correct nodes

Each cell counts the runs that passed. The reference runs as many seeds of each schedule as the step does, and the CPU
time is for these runs, including Eddy's share. The other nodes run {variant_seeds} seeds of each schedule:

- `pre-vote` adds pre-vote, check-quorum and an empty entry at the start of each term.
- `heartbeat-only` sends entries only with heartbeats.
- `step-N` lacks what the steps after step N teach.

| step | schedules | reference | CPU time | `pre-vote` | `heartbeat-only` | `step-N` |
| --- | --- | --- | --- | --- | --- | --- |
{correct}

## Planted bugs

Each bug is a switch of the reference node, and runs on the schedule that aims at it.

- **Seeds** counts the seeds in which the expected anomaly is reported first. Other findings are in parentheses.
- **Per step** estimates the chance that the schedule finds the bug within the step: 1 - (1 - p)^n, where p is the
  measured share of seeds, and n is the schedule's number of seeds.
- **First failure** is the schedule at which one run of the whole step stopped, with the anomaly if it differs.

| step | switch | the node | expected anomaly | schedule | seeds | n | per step | first failure |
| --- | --- | --- | --- | --- | --- | --- | --- | --- |
{bugs}

## Limits

- The samples are small, so the estimates are rough. For more seeds, pass `--bug-seeds` and `--variant-seeds` to
  `Benchmarks/raft_lab.py`.
- The schedules were tuned on these bugs in this node. The same bug in another node can be harder to find. For
  example, `reelection` and `old-replies` choose the leader by pausing its voters, which does not work with pre-vote.
- A run counts as passed even if a required situation did not occur in it, because a step needs each situation in only
  one seed.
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


def passes(step: int, switches: list[str], seeds: int | None = None) -> str:
    runs = (schedule.run(switches, FIRST_SEED, seeds or schedule.seed_count) for schedule in schedules(step).values())
    return tally([finding for findings in runs for finding in findings], None)


def correct_rows(seeds: int) -> Iterator[list[object]]:
    for step in STEPS:
        start = cpu_time()
        reference = passes(step, [])
        cost = cpu_time() - start
        yield [
            step, len(schedules(step)), reference, f"{cost:.0f} s", passes(step, ["pre-vote"], seeds),
            passes(step, ["heartbeat-only"], seeds), passes(step, [f"step-{step}"], seeds) if 2 <= step <= 6 else "",
        ]


def first_failure(step: int, switch: str, expected: str) -> str:
    for schedule in schedules(step).values():
        for seed in range(FIRST_SEED, FIRST_SEED + schedule.seed_count):
            if finding := schedule.run([switch], seed, 1)[0]:
                return f"`{schedule.name}`" + ("" if finding == expected else f": `{finding}`")
    return "none"


def bug_rows(seeds: int) -> Iterator[list[object]]:
    for bug in runpy.run_path(str(REFERENCE.with_name("bugs.py")))["BUGS"]:
        schedule = schedules(bug.step)[bug.schedule]
        findings = schedule.run([bug.switch], FIRST_SEED, seeds)
        chance = 1 - (1 - findings.count(bug.anomaly) / seeds) ** schedule.seed_count
        yield [
            bug.step, f"`{bug.switch}`", bug.description, f"`{bug.anomaly}`", f"`{bug.schedule}`",
            tally(findings, bug.anomaly), schedule.seed_count, ">99%" if chance > 0.99 else f"{chance:.0%}",
            first_failure(bug.step, bug.switch, bug.anomaly),
        ]


def table(rows: Iterable[list[object]]) -> str:
    lines = []
    for row in rows:
        lines.append(f"| {' | '.join(map(str, row))} |")
        print(lines[-1], flush=True)
    return "\n".join(lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bug-seeds", type=int, default=10, help="seeds per bug (default: %(default)s)")
    parser.add_argument("--variant-seeds", type=int, default=2, help="seeds per variant and schedule (default: %(default)s)")
    options = parser.parse_args()
    PAGE.write_text(TEXT.format(
        first_seed=FIRST_SEED, variant_seeds=options.variant_seeds, python=platform.python_version(), cpu=cpu_name(),
        version=subprocess.check_output(["eddy", "--version"], text=True).strip(),
        bugs=table(bug_rows(options.bug_seeds)), correct=table(correct_rows(options.variant_seeds)),
    ))


if __name__ == "__main__":
    main()
