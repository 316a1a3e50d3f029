"""Runs the schedules of the Raft lab on the reference node or `eddy-node`, with the programs on PATH."""

import compileall
import functools
import json
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from common import ROOT

REFERENCE = ROOT / "Tester/Tests/Scripts/RaftLab/reference.py"
STEPS = range(1, 8)
FIRST_STEP_WITH_DIRECTORY = 5
# The finding of a run in which a required fault or situation did not occur.
INCOMPLETE = "incomplete"


class Schedule(NamedTuple):
    step: int
    name: str
    seed_count: int
    command: list[str]

    def run(self, switches: list[str], first_seed: int, count: int) -> list[str | None]:
        """Runs the reference node."""
        # `python3` may be a version manager's shim, which takes longer to start than the node.
        return self.run_program(sys.executable, self.reference_arguments(switches), first_seed, count)

    def reference_arguments(self, switches: list[str]) -> list[str]:
        compile_reference()
        directory = ["{dir}"] if self.step >= FIRST_STEP_WITH_DIRECTORY else []
        return ["-S", str(REFERENCE), *switches, *directory]

    def run_eddy_node(self, first_seed: int, count: int) -> list[str | None]:
        workload = self.command[self.command.index("-w") + 1]
        directory = ["--data-dir", "{dir}"] if self.step >= FIRST_STEP_WITH_DIRECTORY else []
        return self.run_program("eddy-node", [workload, *directory], first_seed, count)

    def run_program(self, program: str, arguments: list[str], first_seed: int, count: int) -> list[str | None]:
        """Returns, for each seed, the first anomaly or the reason for an Unknown verdict; None if there is neither."""
        seeds = range(first_seed, first_seed + count)
        with tempfile.TemporaryDirectory() as store:
            path = Path(store, "findings.jsonl")
            flags = ["--seeds", f"{seeds[0]}..{seeds[-1]}", "--jobs", "1", "--no-reruns", "--store", store]
            flags += ["--findings", str(path)]
            command = [*self.command, *flags, "--bin", program, "--", *arguments]
            result = subprocess.run(command, capture_output=True, text=True)
            lines = [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []
        batches = [line["done"] for line in lines if "done" in line]
        if [seed for first, last in batches for seed in range(first, last + 1)] != list(seeds):
            raise RuntimeError(f"Not all seeds ran: {shlex.join(command)}\n{result.stderr}")
        findings = {line["seed"]: describe(line["kind"], line["text"]) for line in lines if "kind" in line}
        return [findings.get(seed) for seed in seeds]


@functools.cache
def compile_reference() -> None:
    """With PYTHONDONTWRITEBYTECODE, each of the many processes would compile the node again."""
    compileall.compile_dir(REFERENCE.with_name("raft"), quiet=2)


def describe(kind: str, text: str) -> str:
    if kind == INCOMPLETE:
        return kind
    if kind != "failing":
        return f"{kind}: {text}"
    return text.split(", ")[0].removeprefix("ended early (").partition(")")[0]


@functools.cache
def schedules(step: int) -> dict[str, Schedule]:
    """The schedules of a step by name, in the order in which they run."""
    listing = subprocess.check_output(["eddy", "challenge", f"raft-{step}", "--list"], text=True)
    rows = (line.split("\t") for line in listing.splitlines())
    return {name: Schedule(step, name, int(count), shlex.split(command)) for name, count, command in rows}
