#!/usr/bin/env python3
"""Installs a store with pip, and checks each state that a crash of it can leave.

Flags after `--` go to `eddy simulate`. Unless they include `--fault`, they add to those of the sweep. The exit code is Eddy's.
"""

import argparse
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
WORKLOAD = ["-w", "g-set", "--node-count", "1", "--concurrency", "25", "--rate", "20", "--time-limit", "4"]
# Each client does a final read on each state, and 2 s reach a compaction.
SWARM = ["--swarm", "--skip-sites", "first-start", "--concurrency", "4", "--time-limit", "2"]
# For a store that serves a commit before it is durable, and promises nothing about that.
ONLY_ACKNOWLEDGED = ("--known-failure", "lost-unacknowledged")
KILLS = ("--exclude-faults", "power-loss")
FAILED_FSYNCS = ("--disk-faults", "fail")


@dataclass(frozen=True)
class Store:
    package: str | None  # None for those that come with Debian's Python.
    flags: tuple[str, ...] = ()


STORES = {
    "berkeleydb": Store(None),
    "diskcache": Store("diskcache", flags=KILLS),  # It promises nothing about power losses.
    "duckdb": Store("duckdb"),
    "durus": Store("durus"),
    "ladybug": Store("ladybug"),
    "leveldb": Store("plyvel"),
    "lmdb": Store("lmdb"),
    "rocksdb": Store("rocksdict"),
    "sqlite": Store(None),
    "tantivy": Store("tantivy"),
    "turso": Store("pyturso", flags=FAILED_FSYNCS),
    "unqlite": Store("unqlite", flags=FAILED_FSYNCS),
    "xapian": Store(None),
    "zodb": Store("zodb", flags=ONLY_ACKNOWLEDGED),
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
    adapter, program = HERE / f"{name}_set.py", ["--bin", "/usr/bin/python3"]
    if package := STORES[name].package:
        program = ["--bin", sys.executable, "--env", f"PYTHONPATH={install(package)}"]
    elif name == "sqlite":
        adapter = HERE.parent / "Servers/sqlite.py"
        program += ["--env", "OPTIONS=journal_mode=WAL synchronous=FULL wal_autocheckpoint=10"]
    return ["eddy", "simulate", *WORKLOAD, *program, *flags, "--", str(adapter), "{dir}"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("store", choices=STORES)
    separator = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    name = parser.parse_args(sys.argv[1:separator]).store
    if not shutil.which("eddy"):
        parser.error("eddy is not on PATH")
    flags = sys.argv[separator + 1 :]
    sweep = [] if "--fault" in flags else [*SWARM, *STORES[name].flags]
    return subprocess.run(command(name, [*sweep, *flags])).returncode


if __name__ == "__main__":
    sys.exit(main())
