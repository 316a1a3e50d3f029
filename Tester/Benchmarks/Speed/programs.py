#!/usr/bin/env python3
"""Measures how fast programs run in virtual time, and writes Tester/Benchmarks/Speed/Results/programs.md.

Each program of Examples/Nodes gossips broadcast values: 10 operations per second, 100 ms between nodes. It runs in pairs
of a short and a long time limit. Times real time is the difference of the limits, which are virtual, by the difference
of the times that the runs took. So it contains neither the start of the nodes nor the quiet seconds at the end. Each
time is the median over the pairs.

On one processor it is the processor time, which other work changes less than the real time: that of the simulator and all
processes that have been waited for. On all processors it is the real time.

Run it with `make programs`, which builds what it needs. Give names of runtimes to measure only these, without writing.
"""

import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from common import DOCUMENTS, EDDY, NODE, ROOT

sys.path.append(str(ROOT / "Benchmarks"))
from bench import Results

NODES = ROOT / "Examples" / "Nodes"
PAIRS = 3
# The time limits in virtual seconds. The long one, by number of nodes, makes a run last well beyond its startup.
SHORT, LONG = 1, {5: 131, 25: 27}
SEEDS = 100
# It starts thousands of processes.
SHELL, SHELL_LONG = "POSIX shell, processes", {5: 11}

RUNTIMES = {
    "Python, threads": "Python/threads.py",
    "Python, asyncio": "Python/coroutines.py",
    "Ruby, threads": "Ruby/node.rb",
    "Node.js, callbacks": "JavaScript/node.js",
    "Go, static": "build/go-static",
    "Go, with the C library": "build/go-cgo",
    "Rust, threads": "build/rust",
    "Java, executors": "Java/node.sh",
    "C, epoll": "build/c-epoll",
    "C, POSIX threads": "build/c-threads",
    "POSIX shell, processes": "Shell/node.sh",
    "Swift, eddy-node": NODE,
}

# A shim of pyenv is a shell script that executes three programs before Python: the system's interpreters come first.
ENVIRONMENT = os.environ | {"PATH": "/usr/bin:/bin:" + os.environ["PATH"]}


class Run(NamedTuple):
    # Seconds.
    real: float
    processor: float
    digest: str
    reproducible: str
    # Between nodes, per operation.
    messages: str


def simulate(program, nodes, limit, *flags):
    """Runs one command. Returns its output, and the real and the processor time in seconds."""
    command = [
        EDDY, "simulate", "-w", "broadcast", "--bin", NODES / program, "--node-count", nodes, "--rate", 10,
        "--latency", 100, "--time-limit", limit, *flags, *(["--", "broadcast"] if program == NODE else [])]
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/output", "w+") as output:
        start = time.monotonic()
        process = subprocess.Popen(
            [str(word) for word in command], cwd=folder, env=ENVIRONMENT, stdout=output, stderr=subprocess.STDOUT)
        _, process.returncode, usage = os.wait4(process.pid, 0)
        real = time.monotonic() - start
        output.seek(0)
        text = output.read()
    if process.returncode != 0:
        sys.exit(f"{program}, {nodes} nodes: {text[-2000:]}")
    return text, real, usage.ru_utime + usage.ru_stime


def run(program, nodes, limit, *flags):
    text, *times = simulate(program, nodes, limit, "--seed", 7, *flags)
    return Run(*times, *(re.search(pattern, text)[1] for pattern in (
        r"digest: (\w+)", r"reproducible: (\w+)", r"([\d.]+) messages per")))


def speed(pairs, long_limit: int, which):
    """The virtual seconds per second of the time that `which` selects."""
    short, long = (statistics.median(which(pair[i]) for pair in pairs) for i in (0, 1))
    times = (long_limit - SHORT) / (long - short)
    return f"{times:.0f}" if times > 20 else f"{times:.1f}"


def measure(results, title, nodes, names):
    results.table(
        title, "runtime", "speedup on one CPU", f"speedup on {os.cpu_count()} CPUs",
        f"elapsed time of a whole 1 s run on {os.cpu_count()} CPUs",
        "messages per operation", "reproducible")
    for name in names:
        long_limit = (SHELL_LONG if name == SHELL else LONG).get(nodes)
        if long_limit is None or not (NODES / RUNTIMES[name]).exists():
            continue
        alone, together = (
            [[run(RUNTIMES[name], nodes, limit, *flags) for limit in (SHORT, long_limit)] for _ in range(PAIRS)]
            for flags in (["--processor", 0], []))
        outcomes = {
            (short.digest, long.digest, short.reproducible, long.reproducible) for short, long in alone + together}
        is_repeated = len(outcomes) == 1 and outcomes.pop()[2:] == ("yes", "yes")
        results.row(
            name, speed(alone, long_limit, lambda run: run.processor), speed(together, long_limit, lambda run: run.real),
            f"{statistics.median(short.real for short, _ in together):.2f} s", together[0][1].messages,
            "yes" if is_repeated else "no")


def measure_sweep(results):
    sweeps = [simulate("Python/threads.py", 5, 20, "--seeds", f"1..{SEEDS}") for _ in range(3)]
    real, processor = (statistics.median(sweep[i] for sweep in sweeps) for i in (1, 2))
    results.say(
        f"\nA sweep (one run per seed) of {SEEDS} seeds with five threaded Python nodes and 20 virtual seconds per run takes\n"
        f"{real:.1f} s of elapsed time on {os.cpu_count()} CPUs, and {processor:.1f} s of CPU time. Both times include\n"
        "startup and shutdown.")


def main():
    results = Results()
    results.say("# Simulation speed by language and runtime\n")
    results.say(
        "`make programs` writes this page. Each program in `Examples/Nodes` gossips broadcast values on a grid in virtual\n"
        "time, with 10 operations per second and 100 ms between nodes.\n\n"
        "The *speedup* says how many times faster than real time a program runs. Each program makes a short run and a\n"
        f"long run, which differ by {LONG[5] - SHORT} virtual seconds at 5 nodes ({SHELL_LONG[5] - SHORT} for the shell)"
        f" and by {LONG[25] - SHORT} at 25.\n"
        "The speedup is that difference divided by the extra\n"
        "time that the long run takes, so startup and shutdown do not count. The extra time is CPU time on one CPU, and\n"
        "elapsed time on several CPUs.\n\n"
        "A program is *reproducible* if every run prints `reproducible: yes`, and the digest is the same on one CPU and\n"
        f"on all CPUs. All times are medians. The load average at the start was {os.getloadavg()[0]:.1f}.")
    names = sys.argv[1:] or list(RUNTIMES)
    for nodes in LONG:
        measure(results, f"{nodes} nodes", nodes, names)
    if sys.argv[1:]:
        return
    measure_sweep(results)
    (DOCUMENTS / "programs.md").write_text("\n".join(results.lines) + "\n")


if __name__ == "__main__":
    main()
