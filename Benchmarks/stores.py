#!/usr/bin/env python3
"""Crashes each store of Benchmarks/Stores at each of its sites, until a seed fails. Flags after `--` replace the swarm's.

Exits with 1 if a sweep misses a known defect, or if another store does not pass.
"""

import argparse
import os
import re
import shlex
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from libraries import BUILD, install

ADAPTERS = Path(__file__).resolve().parent / "Stores"
REQUIREMENTS = ADAPTERS / "requirements.txt"
WORKLOAD = ["-w", "g-set", "--node-count", "1", "--concurrency", "25", "--rate", "20", "--time-limit", "4"]
SWARM = ["--swarm", "--skip-sites", "first-start"]
POWER_LOSSES = ("--disk-faults", "tear")
KILLS = ("--no-disk",)
FAILED_FSYNCS = ("--disk-faults", "tear,fail")


@dataclass(frozen=True)
class Store:
    package: str | None  # None for SQLite, which comes with Python.
    faults: tuple[str, ...] = POWER_LOSSES
    has_defect: bool = False


STORES = {
    "diskcache": Store("diskcache", faults=KILLS),  # It promises nothing about power losses.
    "duckdb": Store("duckdb"),
    "durus": Store("durus", has_defect=True),
    "ladybug": Store("ladybug", has_defect=True),
    "leveldb": Store("plyvel"),
    "lmdb": Store("lmdb"),
    "rocksdb": Store("rocksdict"),
    "sqlite": Store(None),
    "tantivy": Store("tantivy", has_defect=True),
    "turso": Store("pyturso", faults=FAILED_FSYNCS, has_defect=True),
    "unqlite": Store("unqlite", faults=FAILED_FSYNCS, has_defect=True),
    "zodb": Store("zodb", has_defect=True),
}


@dataclass(frozen=True)
class Result:
    outcome: str
    sites: str = ""
    is_expected: bool = False


def version(store: Store) -> str:
    if store.package is None:
        script = "import sqlite3; print(sqlite3.sqlite_version)"
        return subprocess.check_output(["/usr/bin/python3", "-c", script], text=True).strip()
    pins = dict(line.split("==") for line in REQUIREMENTS.read_text().split())
    return f"{store.package} {pins[store.package]}"


def command(eddy: str, name: str, flags: list[str]) -> list[str]:
    if STORES[name].package is None:
        adapter = ADAPTERS.parents[1] / "Examples/Servers/sqlite.py"
        variable = "OPTIONS=journal_mode=WAL synchronous=FULL wal_autocheckpoint=10"
    else:
        adapter, variable = ADAPTERS / f"{name}_set.py", f"PYTHONPATH={install(REQUIREMENTS)}"
    return [eddy, "simulate", *WORKLOAD, "--bin", str(adapter), "--env", variable, *flags, "--", "{dir}"]


def sweep(eddy: str, name: str, jobs: int) -> Result:
    """Runs the seeds of a store's sites, and leaves out the swarm's random seeds."""
    store = STORES[name]
    swarm = [*SWARM, *store.faults]
    listing = subprocess.run(command(eddy, name, [*swarm, "--list-faults"]), capture_output=True, text=True)
    seeds = re.findall(r"^(\d+) +on ", listing.stdout, re.MULTILINE)
    if not seeds:
        print(listing.stdout + listing.stderr, flush=True)
        return Result("no sites")
    print(f"\n{name}: {len(seeds)} seeds", flush=True)
    flags = [*swarm, "--seeds", ",".join(seeds), "--until-failure", "--jobs", str(jobs)]
    run = subprocess.run(command(eddy, name, flags), stdout=subprocess.PIPE, text=True)
    print(run.stdout, end="", flush=True)
    coverage = re.search(r"^Tried .*?(\d+) sites?", run.stdout, re.MULTILINE)
    sites = coverage[1] if coverage else ""
    if failing := re.findall(r"^seed (\d+):", run.stdout, re.MULTILINE):
        return Result(f"fails in seed {min(map(int, failing))}", sites, is_expected=store.has_defect)
    # A sweep is valid even if some of its seeds are unknown.
    if run.returncode == 0 and re.search(rf"^{len(seeds)} seeds, 0 failing$", run.stdout, re.MULTILINE):
        return Result("passes", sites, is_expected=not store.has_defect)
    return Result("no verdict", sites)


def cpu_time() -> float:
    times = os.times()
    return times.children_user + times.children_system


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stores", nargs="*", help="default: all")
    parser.add_argument("--eddy", default=str(BUILD / "release/eddy"), help="the program to measure")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1, help="default: the number of CPUs")
    separator = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    options = parser.parse_args(sys.argv[1:separator])
    if not set(STORES).issuperset(options.stores):
        parser.error(f"the stores are {', '.join(STORES)}")
    eddy = shutil.which(options.eddy)
    if eddy is None:
        parser.error(f"cannot run {options.eddy}")
    names = options.stores or list(STORES)
    if flags := sys.argv[separator + 1 :]:
        codes = []
        for name in names:
            print("\n$", shlex.join(command(eddy, name, flags)), flush=True)
            codes.append(subprocess.run(command(eddy, name, flags)).returncode)
        return 1 if any(codes) else 0

    install(REQUIREMENTS)  # Now, so that it does not count as a store's CPU time.
    rows = ["| Store | Version | Sites | Result | CPU s |", "| --- | --- | --- | --- | --- |"]
    results = []
    for name in names:
        start = cpu_time()
        result = sweep(eddy, name, options.jobs)
        results.append(result)
        outcome = result.outcome + ("" if result.is_expected else " (unexpected)")
        rows.append(f"| {name} | {version(STORES[name])} | {result.sites} | {outcome} | {cpu_time() - start:.0f} |")
    print("", *rows, sep="\n")
    return 0 if all(result.is_expected for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
