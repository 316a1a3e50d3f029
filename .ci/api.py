#!/usr/bin/env python3
"""Checks that the libraries still offer the public declarations of the versions in .ci/api.

It uses swift-api-digester, as `swift package diagnose-api-breaking-changes` does. That command is not enough here: it
builds the earlier version each time, skips the modules that a product only exports, and reports `package` declarations.
"""

import argparse
import json
import lzma
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

BASELINES = Path(__file__).parent / "api"
# The modules of the library products, and the modules that they export.
MODULES = """
    Eddy EddyCheckers EddyCommandLine EddyDaemon EddyDiagnosis EddyEventLoop EddyHistory EddyJudges EddyLinearizability
    EddyNetwork EddyNode EddyProcessCluster EddyRaft EddyReport EddyRun EddySimulation EddySimulationTesting EddyStore
    EddyTiming EddyTransactions EddyVerdicts EddyWire EddyWorkbench EddyWorkloads
""".split()


def public_part(node: dict[str, Any]) -> dict[str, Any]:
    """Removes the `package` declarations and the imports from a node of the digester's JSON."""
    for key in ("children", "accessors"):
        if key in node:
            node[key] = [public_part(child) for child in node[key] if not child.get("isInternal") and child["kind"] != "Import"]
    return node


def import_flags(build: Path) -> list[str]:
    """Where to find the Swift modules of a build directory, and the C modules that they import."""
    root = build.resolve().parents[1]
    maps = [*build.glob("C*.build/module.modulemap"), *root.glob("checkouts/Yams/Sources/CYaml/include/*.modulemap")]
    return ["-I", str(build / "Modules")] + [word for path in maps for word in ("-Xcc", f"-fmodule-map-file={path}")]


def dump(build: Path, scratch: Path) -> str:
    """The public declarations of the modules in a build directory."""
    output = scratch / "dump.json"
    subprocess.run(
        ["swift-api-digester", "-dump-sdk", "-abort-on-module-fail", "-avoid-location", "-avoid-tool-args"]
        + [*import_flags(build), "-o", str(output)]
        + [word for module in MODULES for word in ("-module", module)],
        check=True,
    )
    return json.dumps({"ABIRoot": public_part(json.loads(output.read_text())["ABIRoot"])})


def breaking_changes(baseline: str, current: str, scratch: Path) -> list[str]:
    paths = [scratch / name for name in ("baseline.json", "current.json", "changes.txt")]
    paths[0].write_text(baseline)
    paths[1].write_text(current)
    subprocess.run(
        ["swift-api-digester", "-diagnose-sdk", "-input-paths", paths[0], "-input-paths", paths[1], "-o", paths[2]],
        check=True,
    )
    return [line for line in paths[2].read_text().splitlines() if line and not line.startswith("/*")]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help="the directory in which all library products are built")
    parser.add_argument("--record", metavar="VERSION", help="store the declarations of the build as a further baseline")
    arguments = parser.parse_args()

    with tempfile.TemporaryDirectory() as scratch:
        current = dump(arguments.build, Path(scratch))
        if arguments.record:
            (BASELINES / f"{arguments.record}.json.xz").write_bytes(lzma.compress(current.encode()))
            return 0
        allowed = set((BASELINES / "allowed.txt").read_text().splitlines())
        baselines = sorted(BASELINES.glob("*.json.xz"))
        compiler = ["swiftc", "-typecheck", "-suppress-warnings", *import_flags(arguments.build)]
        is_compatible = subprocess.run([*compiler, BASELINES / "EarlierCalls.swift"]).returncode == 0 and bool(baselines)
        for path in baselines:
            changes = breaking_changes(lzma.decompress(path.read_bytes()).decode(), current, Path(scratch))
            changes = [change for change in changes if change not in allowed]
            print(*changes, f"{len(changes)} breaking changes of the API since {path.name.removesuffix('.json.xz')}", sep="\n")
            is_compatible = is_compatible and not changes
    return 0 if is_compatible else 1


if __name__ == "__main__":
    sys.exit(main())
