#!/usr/bin/env python3
"""Runs the unmodified tests of public packages natively and under Eddy, and prints the differences as Markdown.

Needs Debian 12 with dpkg-dev, gcc, golang-go, iproute2, python3, ruby and tcl.
Exits with 1 if more than one test in 2,000 differs, or if a difference lacks Eddy's hint.
"""

import argparse
import contextlib
import fcntl
import hashlib
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO

from common import ROOT, child_cpu_seconds
from fidelity_packages import PACKAGES, Package
from fidelity_runners import PASSED, PYTHON, UNFINISHED, UNREPORTED, Outcomes

BUILD = ROOT / ".build"
WORK = BUILD / "fidelity"
HINT = "may be the cause"
TESTS_PER_DIFFERENCE = 2000
NOT_REACHED = "not reached"
# The limits for one group, in seconds. A simulation that hangs uses CPU time, which does not depend on the machine's load.
CPU_TIMEOUT = 100
TIMEOUT = 600
# A group's remaining tests count as not reached after this many restarts, or if Linux would reject the command.
MAXIMUM_RESTARTS = 8
MAXIMUM_COMMAND_LENGTH = 120_000
DEBIAN = "[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian bookworm main"
# A simulated program has Docker's default capabilities, so a native one gets no more.
CAPABILITIES = "audit_write chown dac_override fowner fsetid kill mknod net_bind_service net_raw setfcap setgid setpcap setuid"


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:12]


def prepare(directory: Path, *command: str | Path) -> None:
    subprocess.run(command, cwd=directory, stdout=sys.stderr, check=True)


def apt_get(directory: Path, *arguments: str) -> None:
    """Runs apt-get with package lists of its own, which needs no root."""
    state = WORK / "apt"
    settings = [f"Etc::SourceList={state}/sources.list", "Etc::SourceParts=-", f"State::Lists={state}/lists", f"Cache={state}"]
    command = ["apt-get", "-qq", *(f"-oDir::{setting}" for setting in settings)]
    if not list(state.glob("lists/*Sources*")):
        (state / "lists/partial").mkdir(parents=True, exist_ok=True)
        (state / "sources.list").write_text(f"deb {DEBIAN}\ndeb-src {DEBIAN}\n")
        prepare(state, *command, "update")
    prepare(directory, *command, *arguments)


def fetch(package: Package) -> Path:
    """Returns the directory with the package's tests, ready to run."""
    recipe = digest(package.debian_source, package.sdist, package.debian_binaries, package.wheels, package.build)
    directory = WORK / "packages" / f"{package.name}-{recipe}"
    if directory.exists():
        return directory
    directory.parent.mkdir(parents=True, exist_ok=True)
    pip = [sys.executable, "-m", "pip", "--quiet"]
    with tempfile.TemporaryDirectory(dir=WORK) as name:
        downloads = Path(name)
        tree = downloads / "tree"
        if package.debian_source:
            apt_get(downloads, "source", "--download-only", package.debian_source)
            prepare(downloads, "dpkg-source", "-q", "--no-check", "--extract", *downloads.glob("*.dsc"), tree)
        tree.mkdir(exist_ok=True)
        if package.sdist:
            prepare(downloads, *pip, "download", "--no-deps", "--no-binary", package.name, package.sdist)
            prepare(tree, "tar", "--extract", "--no-same-owner", "--strip-components=1", "--file", *downloads.glob("*.tar.gz"))
        for binary in package.debian_binaries:
            apt_get(downloads, "download", binary)
        for archive in downloads.glob("*.deb"):
            prepare(tree, "dpkg-deb", "--extract", archive, "root")
        if package.wheels:
            prepare(tree, *pip, "--python", PYTHON, "install", "--no-deps", "--target", "deps", *package.wheels)
        prepare(tree, "bash", "-ec", package.build)
        tree.rename(directory)
    return directory


def in_container(command: str) -> list[str]:
    """Keeps a native test from the machine's network and processes, and discards what it writes to its directory."""
    # `$0` is an empty directory for the layers of the overlay.
    setup = [
        "ip link set lo up",
        "hostname localhost",
        'mkdir "$0/upper" "$0/work"',
        'mount -t overlay overlay -o "lowerdir=$PWD,upperdir=$0/upper,workdir=$0/work" "$PWD"',
        'cd "$PWD"',
    ]
    capabilities = ",".join(["-all", *(f"+{name}" for name in [*CAPABILITIES.split(), "sys_chroot"])])
    test = ["setpriv", f"--bounding-set={capabilities}", "--inh-caps=-all", "bash", "-c", command]
    user = [] if os.geteuid() == 0 else ["--map-root-user"]
    namespaces = ["unshare", *user, "--net", "--ipc", "--uts", "--pid", "--mount-proc", "--kill-child"]
    # The final `exit` keeps the shell as process 1, which reaps orphans.
    return [*namespaces, "bash", "-c", f"{' && '.join(setup)} && {shlex.join(test)}; exit"]


def cpu_seconds_of_tree(root: int) -> float:
    """Returns the CPU time of a running process and its descendants."""
    children: defaultdict[int, list[int]] = defaultdict(list)
    ticks: Counter[int] = Counter()
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, IndexError):
            fields = Path("/proc", name, "stat").read_bytes().rpartition(b")")[2].split()
            children[int(fields[1])].append(int(name))
            ticks[int(name)] = sum(map(int, fields[11:15]))
    tree = [root]
    for process in tree:
        tree += children[process]
    return sum(ticks[process] for process in tree) / os.sysconf("SC_CLK_TCK")


def run_with_timeout(command: list[str], directory: Path, variables: dict[str, str], log: TextIO) -> None:
    deadline = time.monotonic() + TIMEOUT
    process = subprocess.Popen(
        command, cwd=directory, env=variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
    )

    def ends_within(seconds: float) -> bool:
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(seconds)
        return process.returncode is not None

    try:
        while not ends_within(2):
            if time.monotonic() > deadline or cpu_seconds_of_tree(process.pid) > CPU_TIMEOUT:
                process.send_signal(signal.SIGINT)
                ends_within(20)
                break
    finally:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()


@dataclass
class Difference:
    group: str
    test: str
    outcome: str
    has_hint: bool


class Group:
    """Tests that run in one command."""

    def __init__(self, package: Package, directory: Path, name: str, left_out: list[str]) -> None:
        self.package = package
        self.directory = directory
        self.name = name
        self.left_out = left_out
        # The log files of the group begin with this path.
        self.logs = WORK / "logs" / package.name / f"{Path(name.split()[-1]).stem[:30]}-{digest(name)[:4]}"
        self.scratch = WORK / "tmp"

    def command(self, skip: list[str]) -> str:
        test = self.package.runner.command(self.name, self.left_out + skip)
        return f"exec 2>&1; export TMPDIR={shlex.quote(str(self.scratch / 'files'))}; {test}"

    def run(self, command: list[str], log_suffix: str) -> str:
        """Returns what the command prints until it ends or times out."""
        subprocess.run(["rm", "-rf", self.scratch], check=True)
        for name in ["files", "home", "layers"]:
            (self.scratch / name).mkdir(parents=True)
        variables = {"PATH": "/usr/bin:/usr/sbin", "HOME": str(self.scratch / "home"), "LANG": "C.UTF-8"}
        variables |= {name: value.replace("{}", str(self.directory)) for name, value in self.package.variables.items()}
        log = Path(f"{self.logs}.{log_suffix}.log")
        log.parent.mkdir(parents=True, exist_ok=True)
        with log.open("w") as file:
            print("$", shlex.join([f"{name}={value}" for name, value in variables.items()] + command), file=file, flush=True)
            run_with_timeout(command, self.directory, variables, file)
        return log.read_text(errors="replace").partition("\n")[2]

    def run_natively(self) -> tuple[Outcomes, float]:
        """Returns the outcomes and the seconds that they took, from the cache if possible."""
        command = self.command([])
        cache = WORK / "native" / f"{digest(self.directory.name, self.package.variables, command)}.json"
        if not cache.exists():
            start = time.monotonic()
            output = self.run([*in_container(command), str(self.scratch / "layers")], "native")
            cache.parent.mkdir(exist_ok=True)
            cache.write_text(json.dumps([output, time.monotonic() - start]))
        output, seconds = json.loads(cache.read_text())
        return self.package.runner.outcomes(output), seconds

    def simulate(self, eddy: str, expected: list[str]) -> list[Difference]:
        """Returns those of the expected tests that do not pass.

        After a run that ends early, another starts with the remaining tests. If that one finishes no test, the first is
        to blame. So a test does not count as hung only because the tests before it have used up the time.
        """
        results: dict[str, tuple[str, bool]] = {}
        has_hint = False
        # Without `--log-stderr`, a run that is interrupted prints none of the command's output.
        flags = ["--seed", "1", "--no-reruns", "--log-stderr", "--store", str(self.scratch / "store")]
        for attempt in range(MAXIMUM_RESTARTS + 1):
            command = self.command(list(results))
            if len(command) > MAXIMUM_COMMAND_LENGTH:
                break
            output = self.run([eddy, "simulate", "--run", command, *flags], f"eddy{attempt}")
            outcomes = self.package.runner.outcomes("\n".join(re.findall(r"(?m)^host: \[\w+\] ?(.*)", output)))
            has_hint = HINT in " ".join(output.split())
            finished = [test for test in outcomes.keys() - results if outcomes[test] not in (UNFINISHED, UNREPORTED)]
            results |= {test: (outcomes[test], has_hint) for test in sorted(finished)}
            suspects = [test for test in expected if test not in results and outcomes.get(test) != UNREPORTED]
            if suspects and not finished:
                results[suspects[0]] = UNFINISHED, has_hint
            if results.keys() >= set(expected) or not self.package.runner.can_skip:
                break
        differences = [Difference(self.name, test, *results.get(test, (NOT_REACHED, has_hint))) for test in expected]
        return [difference for difference in differences if difference.outcome != PASSED]


@dataclass
class Comparison:
    package: Package
    tests: int
    passed_natively: int
    differences: list[Difference]
    cpu_seconds: float


def groups(package: Package) -> list[Group]:
    directory = fetch(package)
    left_out = [test for tests in package.left_out.values() for test in tests]
    names: list[str] = []
    for name in package.groups:
        names += sorted(str(file.relative_to(directory)) for file in directory.glob(name)) if "*" in name else [name]
    return [Group(package, directory, name, left_out) for name in names if name not in left_out]


def compare(package: Package, eddy: str) -> Comparison:
    comparison = Comparison(package, 0, 0, [], 0)
    for group in groups(package):
        outcomes, seconds = group.run_natively()
        expected = [test for test, outcome in outcomes.items() if outcome == PASSED]
        start = child_cpu_seconds()
        differences = group.simulate(eddy, expected) if expected else []
        cpu_seconds = child_cpu_seconds() - start
        progress = f"{len(expected)} of {len(outcomes)} pass natively in {seconds:.0f} s, {len(differences)} differ"
        print(f"{package.name} {group.logs.name}: {progress} ({cpu_seconds:.1f} CPU s)", file=sys.stderr)
        comparison.tests += len(outcomes)
        comparison.passed_natively += len(expected)
        comparison.differences += differences
        comparison.cpu_seconds += cpu_seconds
    if not comparison.passed_natively:
        sys.exit(f"No test of {package.name} passes natively. See {WORK / 'logs' / package.name}, and delete {WORK / 'native'}.")
    return comparison


def print_table(title: str, header: list[str], rows: list[list[str]]) -> None:
    print(f"\n## {title}\n")
    lines = [" | ".join(cell.replace("|", r"\|") for cell in row) for row in [header, ["---"] * len(header), *rows]]
    print("\n".join(f"| {line} |" for line in lines) if rows else "None.")


def totals(comparisons: list[Comparison]) -> list[str]:
    differences = [difference for comparison in comparisons for difference in comparison.differences]
    return [
        f"{sum(comparison.tests for comparison in comparisons):,}",
        f"{sum(comparison.passed_natively for comparison in comparisons):,}",
        str(len(differences)),
        str(sum(difference.has_hint for difference in differences)),
        f"{sum(comparison.cpu_seconds for comparison in comparisons):.0f} s",
    ]


def report(comparisons: list[Comparison]) -> None:
    print("""# Tests of public packages, natively and under Eddy

`make fidelity` prints this page. It runs the unmodified tests that [fidelity_packages.py](../fidelity_packages.py)
selects, once natively and once under `eddy simulate --run … --seed 1`. A test differs if it passes only natively. The
hint is the statement in Eddy's report that the simulation may be the cause.

Native tests get Docker's default capabilities and no network but loopback. In Perl, each numbered check counts as a test.""")
    print_table(
        "Packages",
        ["Package", "Version", "Language", "Tests", "Pass natively", "Differ", "With the hint", "CPU time under Eddy"],
        [[each.package.name, each.package.version, each.package.language, *totals([each])] for each in comparisons]
        + [["Total", "", "", *totals(comparisons)]],
    )
    rows: list[list[str]] = []
    for each in comparisons:
        for difference in each.differences:
            test = difference.test
            if not each.package.runner.can_skip or each.package.language == "Go":
                test = f"{difference.group.rpartition('src/')[2]} {test}"
            rows.append([each.package.name, f"`{test}`", PASSED, difference.outcome, "yes" if difference.has_hint else "no"])
    print_table("Differences", ["Package", "Test", "Natively", "Under Eddy", "Hint"], rows)
    print_table(
        "Left out",
        ["Package", "Reason", "Tests"],
        [
            [each.package.name, reason, ", ".join(f"`{test}`" for test in tests)]
            for each in comparisons
            for reason, tests in each.package.left_out.items()
        ],
    )


def main(packages: list[Package]) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("packages", nargs="*", help="default: all")
    parser.add_argument("--eddy", default=str(BUILD / "release/eddy"), help="the program to measure")
    options = parser.parse_args()
    available = {package.name: package for package in packages}
    if not set(available).issuperset(options.packages):
        parser.error(f"the packages are {', '.join(available)}")
    eddy = shutil.which(options.eddy)
    if eddy is None:
        parser.error(f"cannot run {options.eddy}")
    WORK.mkdir(parents=True, exist_ok=True)
    with (WORK / "lock").open("w") as lock:
        # All runs share one scratch directory, because a test's result under Eddy may depend on its path.
        fcntl.flock(lock, fcntl.LOCK_EX)
        comparisons = [compare(available[name], os.path.abspath(eddy)) for name in options.packages or available]
    report(comparisons)
    print(f"\nLogs: {WORK / 'logs'}", file=sys.stderr)
    hints = [difference.has_hint for comparison in comparisons for difference in comparison.differences]
    allowed = sum(comparison.passed_natively for comparison in comparisons) / TESTS_PER_DIFFERENCE
    return 0 if len(hints) <= allowed and all(hints) else 1


if __name__ == "__main__":
    sys.exit(main(PACKAGES))
