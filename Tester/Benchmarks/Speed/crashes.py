#!/usr/bin/env python3
"""Compares the crash states that `eddy` checks per CPU second with the seeds that another build runs in a swarm.

The other build is one that reruns the whole test for each crash, such as 0.6.0. Needs git and Debian's python3-xapian.
"""

import argparse
import re
import subprocess
import tempfile
from pathlib import Path

from common import EDDY, ROOT, child_cpu_seconds

SETUP = "git init -q . && git config user.name a && git config user.email a@b && seq 9 > f && git add f"
COMMIT = "git commit -qm first"
CHECK = "git fsck || true"  # A failure would add reruns.
COMPOSE = "services: {tool: {command: sleep infinity, volumes: [data:/data]}}\nvolumes: {data: }\n"
STORE = ["-w", "g-set", "--node-count", "1", "--rate", "20", "--time-limit", "4", "--bin", "/usr/bin/python3"]
SWEEP = ["--swarm", "--skip-sites", "first-start", "--disk-faults", "tear", "--no-reruns"]


def milliseconds_per_seed(command: list[str], directory: Path) -> float:
    start = child_cpu_seconds()
    result = subprocess.run(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    seeds = re.search(r"^([\d,]+) (of [\d,]+ )?(seeds|crash states), ", result.stdout, re.MULTILINE)
    if not seeds:
        raise SystemExit(result.stdout)
    return 1000 * (child_cpu_seconds() - start) / int(seeds[1].replace(",", ""))


def compare_git(other: str, directory: Path) -> tuple[float, float]:
    (directory / "compose.yaml").write_text(COMPOSE)
    (directory / "test").mkdir()
    for name, line in {"first_setup": SETUP, "singleton_driver_git": COMMIT, "eventually_check": CHECK}.items():
        script = directory / "test" / name
        script.write_text(f"#!/bin/sh\ncd /data\n{line}\n")
        script.chmod(0o755)
    # Both builds run the check in the same shell.
    check = directory / "check"
    check.write_text(f"#!/bin/sh\n{CHECK}\n")
    check.chmod(0o755)
    (directory / "repository").mkdir()
    own = milliseconds_per_seed([str(EDDY), "crash", COMMIT, "--setup", SETUP, "--after", str(check)], directory / "repository")
    # Its swarm finds no sites in a test command, so each seed loses power at the commit's last step.
    fault = ["--disk-faults", "tear", "--fault", "on rename#1 of master.lock: power-loss it for 0.01"]
    return milliseconds_per_seed(
        [other, "simulate", "--test", "tool:test", *fault, "--seeds", "1..90", "--no-reruns"], directory
    ), own


def compare_xapian(other: str, directory: Path) -> tuple[float, float]:
    adapter = ["--", str(ROOT / "Examples/Stores/xapian_set.py"), "{dir}"]
    whole = milliseconds_per_seed([other, "simulate", *STORE, *SWEEP, "--seeds", "1..84", *adapter], directory)
    # The whole sweep, because its first seeds include all faults that need a whole run.
    own = milliseconds_per_seed([str(EDDY), "simulate", *STORE, *SWEEP, *adapter], directory)
    return whole, own


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("other", type=Path, help="the other build's eddy")
    other = str(parser.parse_args().other.resolve())
    print("| Program | CPU ms per seed of the other build | CPU ms per crash state | Ratio |\n| --- | --- | --- | --- |")
    for name, compare in [("git commit", compare_git), ("Xapian", compare_xapian)]:
        with tempfile.TemporaryDirectory() as directory:
            whole, own = compare(other, Path(directory))
        print(f"| {name} | {whole:.0f} | {own:.0f} | {whole / own:.1f} |", flush=True)


if __name__ == "__main__":
    main()
