#!/usr/bin/env python3
"""Runs the sweep of each store of Examples/Stores with the `eddy` on PATH, and prints a Markdown table.

Exits with 1 if a sweep misses a known defect, or if another store does not pass.
"""

import argparse
import re
import subprocess
import sys

from common import ROOT, child_cpu_seconds

SWEEP = ROOT / "Examples/Stores/sweep.py"
DEFECTIVE = ["berkeleydb", "duckdb", "durus", "ladybug", "tantivy", "turso", "unqlite", "xapian", "zodb"]
CORRECT = ["diskcache", "leveldb", "lmdb", "rocksdb", "sqlite"]


def outcome(output: str) -> str:
    if re.search(r"^Invalid", output, re.MULTILINE) and (failing := re.findall(r"^seed (\d+):", output, re.MULTILINE)):
        return f"fails in seed {min(map(int, failing))}"
    # A sweep is valid even if some of its seeds are unknown.
    return "passes" if re.search(r"^\d+ seeds, 0 failing\n(?s:.*)^Valid", output, re.MULTILINE) else "no verdict"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stores", nargs="*", default=DEFECTIVE + CORRECT, help="default: all")
    rows = ["| Store | States | Result | CPU s, with pip |", "| --- | --- | --- | --- |"]
    surprises = 0
    for name in parser.parse_args().stores:
        start = child_cpu_seconds()
        command = [sys.executable, str(SWEEP), name, "--", "--until-failure"]
        output = subprocess.run(command, stdout=subprocess.PIPE, text=True).stdout
        print(output, flush=True)
        result = outcome(output)
        if not result.startswith("fails" if name in DEFECTIVE else "passes"):
            result += " (unexpected)"
            surprises += 1
        states = re.search(r"^Checked (.*) crash states?", output, re.MULTILINE)
        rows.append(f"| {name} | {states[1] if states else ''} | {result} | {child_cpu_seconds() - start:.0f} |")
    print(*rows, sep="\n")
    return 1 if surprises else 0


if __name__ == "__main__":
    sys.exit(main())
