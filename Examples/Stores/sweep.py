#!/usr/bin/env python3
"""Installs a store with pip, and crashes it at each of its sites until a seed fails.

Flags after `--` go to `eddy simulate`, in place of those of the sweep. The exit code is Eddy's.
"""

import argparse
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
WORKLOAD = ["-w", "g-set", "--node-count", "1", "--concurrency", "25", "--rate", "20", "--time-limit", "4"]
SWARM = ["--swarm", "--skip-sites", "first-start"]
POWER_LOSSES = ("--disk-faults", "tear")
KILLS = ("--no-disk",)
FAILED_FSYNCS = ("--disk-faults", "tear,fail")


@dataclass(frozen=True)
class Store:
    package: str | None  # None for SQLite, which comes with Python.
    faults: tuple[str, ...] = POWER_LOSSES


STORES = {
    "diskcache": Store("diskcache", faults=KILLS),  # It promises nothing about power losses.
    "duckdb": Store("duckdb"),
    "durus": Store("durus"),
    "ladybug": Store("ladybug"),
    "leveldb": Store("plyvel"),
    "lmdb": Store("lmdb"),
    "rocksdb": Store("rocksdict"),
    "sqlite": Store(None),
    "tantivy": Store("tantivy"),
    "turso": Store("pyturso", faults=FAILED_FSYNCS),
    "unqlite": Store("unqlite", faults=FAILED_FSYNCS),
    "zodb": Store("zodb"),
}


def install(package: str) -> Path:
    """Returns a directory with the package, in the version that constraints.txt names."""
    directory = HERE / ".deps" / package
    constraints = HERE / "constraints.txt"
    stamp = directory / constraints.name
    if not stamp.exists() or stamp.read_text() != constraints.read_text():
        print(f"Installing {package} into {directory}.", flush=True)
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--upgrade", "--constraint", str(constraints)]
        if subprocess.run([*pip, "--target", str(directory), package]).returncode:
            sys.exit(f"pip could not install {package}. See {HERE / 'README.md'} for what it needs.")
        shutil.copy(constraints, stamp)
    return directory


def command(name: str, flags: list[str]) -> list[str]:
    if package := STORES[name].package:
        adapter, variable = HERE / f"{name}_set.py", f"PYTHONPATH={install(package)}"
    else:
        adapter, variable = HERE.parent / "Servers/sqlite.py", "OPTIONS=journal_mode=WAL synchronous=FULL wal_autocheckpoint=10"
    return ["eddy", "simulate", *WORKLOAD, "--bin", sys.executable, "--env", variable, *flags, "--", str(adapter), "{dir}"]


def sweep_flags(name: str) -> list[str]:
    """Selects the seeds of a store's sites, and leaves out the swarm's random seeds."""
    swarm = [*SWARM, *STORES[name].faults]
    listing = subprocess.run(command(name, [*swarm, "--list-faults"]), capture_output=True, text=True)
    seeds = re.findall(r"^(\d+) +on ", listing.stdout, re.MULTILINE)
    if not seeds:
        print(listing.stdout + listing.stderr, end="")
        sys.exit(listing.returncode or 2)
    return [*swarm, "--seeds", ",".join(seeds), "--until-failure"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("store", choices=STORES)
    separator = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    name = parser.parse_args(sys.argv[1:separator]).store
    if not shutil.which("eddy"):
        parser.error("eddy is not on PATH")
    return subprocess.run(command(name, sys.argv[separator + 1 :] or sweep_flags(name))).returncode


if __name__ == "__main__":
    sys.exit(main())
