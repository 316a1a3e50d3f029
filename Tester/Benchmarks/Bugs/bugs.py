#!/usr/bin/env python3
"""Measures which bugs of Tester/Benchmarks/Bugs/Everyday a swarm finds, and prints a Markdown table for each set of projects.

Exits with 1 if a fixed variant is not valid, or if a run of --known-runs misses its bug.
"""

import argparse
import compileall
import json
import os
import py_compile
import re
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from common import EDDY, HERE, child_cpu_seconds

CORPUS = HERE / "Everyday"
# These were written without knowing how a swarm picks its faults. Do not tune the swarm on them.
HELD_BACK = {"late-reply", "missed-updates", "missing-timeout", "pool-leak", "stale-lock"}
TOOLCHAINS = {"server.go": "go", "server.js": "node"}
EARLY_SEEDS = 20
KNOWN_RUN_ATTEMPTS = 40


@dataclass
class Run:
    seed: int
    cpu_seconds: float
    failures: list[str]
    is_unknown: bool

    @property
    def finds_bug(self) -> bool:
        """Only an assertion counts, not a service that dies of something else."""
        return any(name.startswith("assertion ") for name in self.failures)


class Corpus:
    """A copy of the projects, built and ready to run."""

    def __init__(self, directory: Path, eddy: str, projects: list[str]) -> None:
        self.directory = directory
        self.eddy = eddy
        for name in {"kit", *projects}:
            shutil.copytree(CORPUS / name, directory / name, ignore=shutil.ignore_patterns("__pycache__", "store"))
        for source in directory.glob("*/server.c"):
            subprocess.run(["cc", "-O1", "-pthread", "-o", "server", source.name], cwd=source.parent, check=True)
        shutil.copy(CORPUS / "go.mod", directory)
        for source in directory.glob("*/server.go"):
            command = ["go", "build", "-trimpath", "-o", "server", source.name]
            subprocess.run(command, cwd=source.parent, env=os.environ | {"CGO_ENABLED": "0"}, check=True)
        # Without paths and file times, the compiled files are the same in each checkout.
        mode = py_compile.PycInvalidationMode.UNCHECKED_HASH
        compileall.compile_dir(directory, quiet=1, stripdir=str(directory), invalidation_mode=mode)

    def simulate(self, project: str, flags: list[str], fixed: bool) -> subprocess.CompletedProcess[str]:
        # The services run this Python, which can read the compiled files, and not a version manager's slow wrapper.
        path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
        return subprocess.run(
            [self.eddy, "simulate", project, "--quiet", *flags],
            cwd=self.directory,
            env=os.environ | {"FIXED": str(int(fixed)), "PATH": path},
            capture_output=True,
            text=True,
        )

    def run(self, project: str, seed: int, flags: list[str], fixed: bool) -> Run:
        """Runs a sweep of one seed, without reruns. If the seed is not valid, its time includes that of a replay."""
        with tempfile.TemporaryDirectory() as store:
            path = Path(store, "findings.jsonl")
            sweep = ["--seeds", f"{seed}..{seed}", "--findings", str(path), "--store", store, "--no-reruns", "--keep-data", "0"]
            start = child_cpu_seconds()
            result = self.simulate(project, [*flags, *sweep, "--awaits-setup", "false"], fixed)
            seconds = child_cpu_seconds() - start
            lines = [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []
        if {"done": [seed, seed]} not in lines:
            sys.exit(f"{project}: seed {seed} did not run:\n{result.stdout}{result.stderr}")
        failures = [name for line in lines if line.get("kind") == "failing" for name in line.get("anomalies", [line["text"]])]
        return Run(seed, seconds, failures, any(line.get("kind") in ("undecided", "incomplete") for line in lines))

    def explain(self, project: str, seed: int, flags: list[str]) -> str:
        """Returns the first two lines of the cause, or else of the failure."""
        output = self.simulate(project, [*flags, "--seed", str(seed), "--keep-data", "0"], fixed=False).stdout
        labels = "Cause:", "Likely cause:", "FAILED"
        blocks = [block for label in labels for block in re.findall(rf"^{label} .*(?:\n  .*)?", output, re.MULTILINE)]
        return (blocks[0] if blocks else "").replace("\n  ", "<br>").replace("|", "\\|")


def check_toolchain(project: str) -> bool:
    """Returns whether the project can be built and run here, and prints the reason if not."""
    for source, program in TOOLCHAINS.items():
        if (CORPUS / project / source).exists() and shutil.which(program) is None:
            print(f"Skipped {project}, because {program} is not installed.", flush=True)
            return False
    return True


def median_cpu(runs: list[Run]) -> str:
    return f"{statistics.median(run.cpu_seconds for run in runs):.2f} s"


def describe_failures(runs: list[Run]) -> str:
    return "; ".join(f"seed {run.seed}: {', '.join(run.failures)}" for run in runs if run.failures) or "none"


def measure(corpus: Corpus, projects: list[str], seeds: range, fixed_count: int, flags: list[str], explains: bool) -> bool:
    """Prints a row for each project as soon as it is done. Returns whether the fixed variants are valid."""
    print("| Project | First failing seed | Other failures | False alarms | Unknown fixed runs | Median CPU time | First lines |")
    print("| --- " * 7 + "|")
    all_runs: list[Run] = []
    found: list[int] = []
    alarms = 0
    has_verdicts = True
    for project in projects:
        runs: list[Run] = []
        for seed in seeds:
            runs.append(corpus.run(project, seed, flags, fixed=False))
            if runs[-1].finds_bug:
                break
        hits = [run.seed for run in runs if run.finds_bug]
        fixed_seeds = sorted({*seeds[:fixed_count], *hits}) if fixed_count > 0 else []
        fixed = [corpus.run(project, seed, flags, fixed=True) for seed in fixed_seeds]
        unknown = [str(run.seed) for run in fixed if run.is_unknown]
        cells = [
            project,
            str(hits[0]) if hits else "missed",
            describe_failures([run for run in runs if not run.finds_bug]),
            f"{describe_failures(fixed)} (of {len(fixed)})",
            ", ".join(f"seed {seed}" for seed in unknown) or "none",
            median_cpu(runs + fixed),
            corpus.explain(project, hits[0], flags) if hits and explains else "",
        ]
        print(f"| {' | '.join(cells)} |", flush=True)
        all_runs += runs + fixed
        found += hits
        alarms += sum(bool(run.failures) for run in fixed)
        has_verdicts = has_verdicts and (not fixed or len(unknown) < len(fixed))
    early = sum(seed in seeds[:EARLY_SEEDS] for seed in found)
    print(
        f"\nSeeds {seeds[0]}..{seeds[-1]} find {len(found)} of {len(projects)} bugs, {early} of them within {EARLY_SEEDS} seeds."
    )
    print(f"False alarms: {alarms}. Median CPU time of {len(all_runs)} runs: {median_cpu(all_runs)}.")
    return alarms == 0 and has_verdicts


def read_known_runs() -> list[list[str]]:
    rows = [shlex.split(line, comments=True) for line in (CORPUS / "known-runs.txt").read_text().splitlines()]
    return [row for row in rows if row]


def check_known_run(corpus: Corpus, row: list[str]) -> bool:
    mechanism, project, first, *flags = row
    seeds = range(int(first), int(first) + KNOWN_RUN_ATTEMPTS)
    seed = next((seed for seed in seeds if corpus.run(project, seed, flags, fixed=False).finds_bug), None)
    problem = ""
    if seed is None:
        problem = f"the bug was not found in {len(seeds)} seeds"
    elif (fixed := corpus.run(project, seed, flags, fixed=True)).failures or fixed.is_unknown:
        problem = f"the fixed variant is not valid: {', '.join(fixed.failures) or 'Unknown'}"
    print(f"{mechanism} ({project}, seed {seed or first}): {problem or 'ok'}", flush=True)
    return not problem


def seed_range(text: str) -> range:
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise ValueError(text)
    return seeds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("projects", nargs="*", help="default: all")
    parser.add_argument("--eddy", default=str(EDDY), help="the program to measure")
    parser.add_argument("--seeds", type=seed_range, default="1..100", help="default: %(default)s")
    parser.add_argument("--fixed-seeds", type=int, default=50, help="how many of them test the fix (default: %(default)s)")
    parser.add_argument("--flags", type=shlex.split, default="--swarm", help="default: --flags=%(default)s")
    parser.add_argument("--no-causes", action="store_true", help="skip the explanations, which take several reruns each")
    parser.add_argument("--known-runs", action="store_true", help="instead of measuring, check the runs of known-runs.txt")
    options = parser.parse_args()
    rows = read_known_runs()
    available = {row[1] for row in rows} if options.known_runs else {file.parent.name for file in CORPUS.glob("*/compose.yaml")}
    projects = options.projects or sorted(available)
    if not available.issuperset(projects):
        parser.error(f"the projects are {', '.join(sorted(available))}")
    eddy = shutil.which(options.eddy)
    if eddy is None:
        parser.error(f"cannot run {options.eddy}")
    projects = [project for project in projects if check_toolchain(project)]
    if not projects:
        sys.exit("No project is left to run.")
    with tempfile.TemporaryDirectory() as directory:
        corpus = Corpus(Path(directory), os.path.abspath(eddy), projects)
        if options.known_runs:
            passed = all([check_known_run(corpus, row) for row in rows if row[1] in projects])
        else:
            passed = True
            for title, is_held_back in ("Main set", False), ("Not used for tuning", True):
                if group := [project for project in projects if (project in HELD_BACK) == is_held_back]:
                    print(f"\n{title}:\n")
                    passed &= measure(corpus, group, options.seeds, options.fixed_seeds, options.flags, not options.no_causes)
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
