#!/usr/bin/env python3
"""Runs Compose projects with faults, replays the stored runs on emulated machines, and prints a Markdown table.

Exits with 1 if a digest or verdict differs, a run is missing or tested nothing, or the probe finds a new leak from the host.
Java may differ if the replay names the CPU. Needs Debian 12 with qemu-system-x86, gcc, pip, Node.js and JDK 17.
"""

import argparse
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from comparison import SECONDS, Cell, Run, compare, load


class Machine(NamedTuple):
    cpu: str
    kernel: str
    account: str


class Project(NamedTuple):
    flags: str
    # A pattern for a log line that shows that the project did its work.
    answer: str


HERE = Path(__file__).resolve().parent
SHOP = HERE.parents[3] / "Examples/Compose"
MACHINES = {"haswell": Machine("Haswell", "6.1", "root"), "westmere": Machine("Westmere", "6.12", "user")}
# Requests and restarts are few, because emulation is slow. Random kills would keep a single server down for most requests.
LOAD = "--rate 1 --latency 5 --init-timeout 3"
WEB = f"{LOAD} --fault 'partition web|client 3..8' --fault 'kill web 12..14'"
CLUSTER = f"{LOAD} --nemesis kill,partition --nemesis-interval 4"
PAUSES = "--nemesis pause --nemesis-interval 4"
UUID = r"\d+ \w{8}-\w{4}-"
PROJECTS = {
    "probe": Project(f"--until probe {PAUSES} --seed 1", "clock: "),
    "busybox": Project(f"{WEB} --seed 2 --random-schedule", "response:200"),
    "quorum": Project(f"--until job {PAUSES} --seed 2 --random-schedule", "stale reads: "),
    "asyncio": Project(f"{WEB} --seed 2 --random-schedule", r"\] \d$"),
    "shop": Project(f"--rate 0.15 --latency 5 {PAUSES} --seed 2", ": paid$"),
    "node": Project(f"{WEB} --seed 2 --random-schedule", UUID),
    "redis": Project(f"{CLUSTER} --seed 1", r"\] :2 "),
    "etcd": Project(f"{CLUSTER} --seed 1", r'\] \{"header"'),
    "java": Project(f"{WEB} --seed 2 --random-schedule", UUID),
}


def remove(directory: Path) -> None:
    if directory.exists():
        shutil.rmtree(directory)


def prepare_image(eddy: Path, directory: Path) -> None:
    """Builds the image and installs the shop's packages, unless their sources are unchanged."""
    script, requirements = HERE / "make-image.sh", SHOP / "requirements.txt"
    sources = [script, requirements, HERE / "projects/probe/probe.c", HERE / "projects/java/Server.java"]
    digest = hashlib.sha256(b"".join(path.read_bytes() for path in sources)).hexdigest()
    stamp = directory / "images" / f"built-from-{digest}"
    if stamp.exists():
        return
    remove(directory / "images")
    remove(directory / "deps")
    with tempfile.TemporaryDirectory(dir=directory) as scratch:
        subprocess.run([script], cwd=scratch, stdout=sys.stderr, check=True)
        subprocess.run([eddy, "image", "add", "lab.tar", "lab"], cwd=scratch, stdout=sys.stderr, check=True)
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--python-version", "3.11", "--only-binary", ":all:"]
    subprocess.run([*pip, "--target", directory / "deps", "-r", requirements], check=True)
    stamp.touch()


def simulate(eddy: Path, directory: Path, name: str) -> float:
    """Runs a project on this machine, and returns the CPU time."""
    project, store = directory / "projects" / name, directory / "host" / name
    shutil.copytree(HERE / "projects" / name, project)
    if name == "shop":
        shutil.copytree(SHOP, project, ignore=shutil.ignore_patterns(".deps", "store"), dirs_exist_ok=True)
        shutil.copytree(directory / "deps", project / ".deps")
    store.mkdir(parents=True)
    flags = [*shlex.split(PROJECTS[name].flags), "--time-limit", str(SECONDS), "--store", str(store), "--quiet", "--no-reruns"]
    start = os.times()
    with store.with_suffix(".txt").open("w") as output:
        subprocess.run([eddy, "simulate", *flags], cwd=project, stdout=output, stderr=output)
    end = os.times()
    return end.children_user + end.children_system - start.children_user - start.children_system


def replay(eddy: Path, directory: Path, name: str) -> None:
    """Replays the stored runs on a machine. If it fails, its runs are missing."""
    machine = MACHINES[name]
    subprocess.run(
        [HERE / "vm.sh", eddy, machine.kernel, machine.cpu, HERE / "guest/replay.sh", name, "images", "projects", "host"],
        cwd=directory,
        env=os.environ | {"VM_ENVIRONMENT": f"ACCOUNT={machine.account}"},
        stdout=sys.stderr,
    )


def row(directory: Path, project: str, machines: list[str]) -> list[Cell]:
    original = load(directory / "host" / project)
    if isinstance(original, Run) and not any(re.search(PROJECTS[project].answer, line) for line in original.log):
        original = Cell("no request answered", False)
    if isinstance(original, Cell):
        return [original] + [Cell("not compared", False) for _ in machines]
    replays = [load(directory / machine / project) for machine in machines]
    cells = [compare(project, original, run) if isinstance(run, Run) else run for run in replays]
    return [Cell(original.verdict, original.verdict != "Unknown"), *cells]


def report(directory: Path, times: dict[str, float], machines: list[str]) -> bool:
    """Prints the table and the differences. Returns whether all runs passed."""
    columns = ["This machine", *("{}, Linux {}, {}".format(*MACHINES[name]) for name in machines)]
    rows = {project: row(directory, project, machines) for project in times}
    print(f"| Project | CPU time here | {' | '.join(columns)} |\n|{' --- |' * (len(columns) + 2)}")
    for project, cells in rows.items():
        texts = [cell.text if cell.passes else f"FAILED: {cell.text}" for cell in cells]
        print(f"| {project} | {times[project]:.1f} s | {' | '.join(texts)} |")
    for project, cells in rows.items():
        for column, cell in zip(columns, cells, strict=True):
            if cell.detail:
                print(f"\n{project} ({column}):\n{cell.detail}")
    return all(cell.passes for cells in rows.values() for cell in cells)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--eddy", type=Path, default=".build/release/eddy", help="default: %(default)s")
    parser.add_argument(
        "--directory", type=Path, default=".build/machines", help="keeps the image, kernels and last runs; default: %(default)s"
    )
    parser.add_argument("--project", nargs="+", choices=PROJECTS, default=list(PROJECTS), help="default: all")
    parser.add_argument("--machine", nargs="*", choices=MACHINES, default=list(MACHINES), help="default: all")
    options = parser.parse_args()
    eddy, directory = options.eddy.resolve(), options.directory.resolve()
    machines = [name for name in MACHINES if name in options.machine]
    if not eddy.is_file():
        parser.error(f"{eddy} does not exist. Run make build")
    if machines and not shutil.which("qemu-system-x86_64"):
        parser.error("QEMU is missing. Install the package qemu-system-x86")
    directory.mkdir(parents=True, exist_ok=True)
    marker = directory / ".machines"
    if not marker.exists() and any(directory.iterdir()):
        parser.error(f"{directory} has other files, which a run could delete. Choose a new directory")
    marker.touch()
    os.environ["EDDY_IMAGES"] = str(directory / "images")
    prepare_image(eddy, directory)
    for name in ["projects", "host", *MACHINES]:
        remove(directory / name)
    times = {name: simulate(eddy, directory, name) for name in PROJECTS if name in options.project}
    for name in machines:
        replay(eddy, directory, name)
    return 0 if report(directory, times, machines) else 1


if __name__ == "__main__":
    sys.exit(main())
