#!/usr/bin/env python3
"""Runs a swarm on each project of Tester/Benchmarks/Bugs/Libraries until a seed fails. Flags after `--` replace the swarm's.

Exits with 1 if a project has no verdict, or if a fixed version is not valid.
"""

import argparse
import hashlib
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from common import HERE, ROOT

CORPUS = HERE / "Libraries"
BUILD = ROOT / ".build"
SWARM = ["--swarm", "--seeds", "1..54", "--until-failure"]
# The final check of rq waits for its DEADLINE.
PROJECT_FLAGS = {"rq": ["--liveness", "4000"]}
VERDICTS = {0: "Valid", 1: "Invalid"}


def install(requirements: Path) -> Path:
    """Returns a directory with the packages, installed for the Python that the services run."""
    directory = BUILD / "libraries" / hashlib.sha256(requirements.read_bytes()).hexdigest()[:12]
    if not directory.exists():
        pip = [sys.executable, "-m", "pip", "--python", "/usr/bin/python3", "install", "--quiet", "--no-deps"]
        subprocess.run([*pip, "--target", str(directory), "--requirement", str(requirements)], check=True)
    return directory


def simulate(eddy: str, requirements: Path, flags: list[str]) -> int:
    project = requirements.parent
    variables = {"APP": str(project), "DEPS": str(install(requirements)), "PATH": "/usr/sbin:/usr/bin:/bin"}
    command = [eddy, "simulate", str(project), *PROJECT_FLAGS.get(project.name, []), *flags]
    print("\n$", shlex.join([f"{name}={value}" for name, value in variables.items()] + command), flush=True)
    return subprocess.run(command, env=os.environ | variables).returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("projects", nargs="*", help="default: all")
    parser.add_argument("--eddy", default=str(BUILD / "release/eddy"), help="the program to measure")
    parser.add_argument("--fixed", action="store_true", help="use a version without the bug")
    separator = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    options = parser.parse_args(sys.argv[1:separator])
    flags = sys.argv[separator + 1 :] or SWARM
    version = "fixed" if options.fixed else "affected"
    available = {file.parent.name: file for file in sorted(CORPUS.glob(f"*/requirements-{version}.txt"))}
    if not set(available).issuperset(options.projects):
        parser.error(f"the {version} projects are {', '.join(available)}")
    eddy = shutil.which(options.eddy)
    if eddy is None:
        parser.error(f"cannot run {options.eddy}")
    codes = {project: simulate(eddy, available[project], flags) for project in options.projects or available}
    print()
    for project, code in codes.items():
        print(f"{project}: {VERDICTS.get(code, f'exit code {code}')}")
    return 0 if all(code == 0 if options.fixed else code in VERDICTS for code in codes.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
