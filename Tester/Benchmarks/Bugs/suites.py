#!/usr/bin/env python3
"""Measures which bugs of Tester/Benchmarks/Bugs/Suites `eddy simulate --suite` finds, and prints a Markdown table.

Exits with 1 if a bug is missed or found too late, or if a correct project is not valid.
"""

import argparse
import json
import os
import shlex
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from common import HERE, ROOT, child_cpu_seconds

CORPUS = HERE / "Suites"
BUILD = ROOT / ".build"
PYTHON = "/usr/bin/python3"
VERDICTS = {0: "Valid", 1: "Invalid", 2: "Unknown"}


@dataclass
class Project:
    # The seed by which the bug must be found, or None for a correct project.
    bug_within: int | None = None
    # The project is correct, but looks like one with a bug on the network.
    needs_known_failure: bool = False
    command: str = f"{PYTHON} -S -m unittest"


PROJECTS = {
    "double-retry": Project(bug_within=20, command="sh test.sh"),
    "dual-write": Project(bug_within=20),
    "early-ack": Project(bug_within=20, command=f"{PYTHON} -m pytest -q --tb=line -p no:cacheprovider"),
    "gives-up": Project(bug_within=20),
    "no-reconnect": Project(bug_within=20),
    "pool-leak": Project(bug_within=20),
    "swallowed-error": Project(bug_within=20),
    "async-mail": Project(),
    "fallback": Project(needs_known_failure=True),
    "fixed-ids": Project(),
    "slow-breaker": Project(),
    "tls": Project(needs_known_failure=True),
    "best-effort": Project(needs_known_failure=True),
    "failed-job": Project(needs_known_failure=True),
    "shop": Project(bug_within=60),
}


@dataclass
class Sweep:
    verdict: str
    # The first seed of each finding, and of each unclear result.
    findings: dict[str, int]


class Corpus:
    """A copy of the projects, ready to run. It stays afterwards, so that the replay commands in its logs work."""

    def __init__(self, directory: Path, eddy: str, flags: list[str]) -> None:
        self.directory = directory
        self.eddy = eddy
        self.flags = flags
        shutil.copytree(CORPUS, directory, ignore=shutil.ignore_patterns("__pycache__", "store"), dirs_exist_ok=True)
        if not (directory / "deps").exists():
            self.prepare(sys.executable, f"-m pip --python {PYTHON} install --quiet --target deps -r requirements.txt")
        if not (directory / "tls/cert.pem").exists():
            self.prepare("openssl", "req -x509 -newkey ed25519 -nodes -subj /CN=api -keyout tls/key.pem -out tls/cert.pem")
        self.prepare(PYTHON, "-m compileall -q -f --invalidation-mode checked-hash .")

    def prepare(self, program: str, arguments: str) -> None:
        subprocess.run([program, *arguments.split()], cwd=self.directory, check=True)

    def sweep(self, name: str, variant: str, *flags: str, mode: str = "--suite") -> Sweep:
        """Runs a sweep, and prints its row."""
        path = self.directory / f"{name}-{variant}.jsonl"
        path.unlink(missing_ok=True)
        command = [self.eddy, "simulate", name, mode, f"tests: {PROJECTS[name].command}", "--findings", path.name]
        # The packages are not mounted, because Eddy would compute their digest.
        command += ["--env", f"PYTHONPATH=/kit:{self.directory.resolve()}/deps"]
        environment = os.environ | {"FIXED": str(int(variant == "fixed")), "PATH": f"/usr/bin:{os.environ['PATH']}"}
        start = child_cpu_seconds()
        with path.with_suffix(".log").open("w") as log:
            code = subprocess.call([*command, *flags, *self.flags], cwd=self.directory, env=environment, stdout=log, stderr=log)
        lines = [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []
        sweep = Sweep(VERDICTS.get(code, f"exit code {code}"), {})
        for line in sorted((line for line in lines if line.get("kind") == "failing"), key=lambda line: line["seed"]):
            for finding in line.get("anomalies") or line["text"].splitlines()[:1]:
                sweep.findings.setdefault(finding, line["seed"])
        for line in lines:
            if "suspicion" in line:
                sweep.findings.setdefault(line["suspicion"], line["seed"])
        seeds = {seed for line in lines if "done" in line for seed in range(line["done"][0], line["done"][1] + 1)}
        cells = [
            name,
            variant,
            sweep.verdict,
            str(len(seeds)),
            str(sum(line.get("kind") == "undecided" for line in lines)),
            str(min(sweep.findings.values(), default="")),
            ", ".join(f"`{finding}`" for finding in sweep.findings),
            f"{child_cpu_seconds() - start:.1f} s",
        ]
        print(f"| {' | '.join(cells)} |", flush=True)
        return sweep


def measure(corpus: Corpus, names: list[str], only: str | None) -> bool:
    found: list[bool] = []
    verdicts: list[str] = []
    silenced: list[bool] = []
    for name in names:
        project = PROJECTS[name]
        if project.bug_within and only != "correct":
            sweep = corpus.sweep(name, "buggy", "--until-failure")
            seeds = [seed for finding, seed in sweep.findings.items() if finding.startswith(("wrong-answer", "no-recovery"))]
            found.append(any(seed <= project.bug_within for seed in seeds))
        if only == "buggy":
            continue
        sweep = corpus.sweep(name, "fixed" if project.bug_within else "correct")
        if project.needs_known_failure and sweep.findings:
            sweep = corpus.sweep(name, "known-failure", *(f"--known-failure={finding}" for finding in sweep.findings))
            silenced.append(sweep.verdict == "Valid")
        else:
            verdicts.append(sweep.verdict)
    valid, alarms = verdicts.count("Valid"), verdicts.count("Invalid")
    print(f"\nBugs found in time: {sum(found)} of {len(found)}.")
    print(f"False alarms: {alarms} of {len(verdicts)} correct projects. Without a verdict: {len(verdicts) - valid - alarms}.")
    print(f"Silenced by known failures: {sum(silenced)} of {len(silenced)}.")
    return all(found) and all(silenced) and valid == len(verdicts)


def check_without_faults(corpus: Corpus, names: list[str]) -> bool:
    sweeps = [
        corpus.sweep(name, variant, "--seeds", "1", mode="--run")
        for name in names
        for variant in (["buggy", "fixed"] if PROJECTS[name].bug_within else ["correct"])
    ]
    return all(sweep.verdict == "Valid" for sweep in sweeps)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("projects", nargs="*", help="default: all")
    parser.add_argument("--eddy", default=str(BUILD / "release/eddy"), help="the program to measure")
    parser.add_argument("--flags", type=shlex.split, default="", help="further flags, as in --flags='--seeds 1..200'")
    parser.add_argument("--directory", type=Path, default=BUILD / "suites", help="for the copies of the projects, and the logs")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument("--only", choices=["buggy", "correct"], help="measure only these variants")
    modes.add_argument("--no-faults", action="store_true", help="instead of measuring, check that each suite passes")
    options = parser.parse_args()
    names = options.projects or list(PROJECTS)
    if not set(PROJECTS).issuperset(names):
        parser.error(f"the projects are {', '.join(PROJECTS)}")
    eddy = shutil.which(options.eddy)
    if eddy is None:
        parser.error(f"cannot run {options.eddy}")
    corpus = Corpus(options.directory, os.path.abspath(eddy), options.flags)
    print("| Project | Variant | Verdict | Seeds | Unknown seeds | First failing seed | Findings | CPU time |")
    print("| --- " * 8 + "|", flush=True)
    passed = check_without_faults(corpus, names) if options.no_faults else measure(corpus, names, options.only)
    print(f"\nCPU time: {child_cpu_seconds():.0f} s. Logs: {options.directory}")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
