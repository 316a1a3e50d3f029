#!/usr/bin/env python3
"""Measures the performance figures of the project, prints tables and writes Benchmarks/Results/bench.md.

Times on a shared machine are noisy. Each is the median of several runs and is shown with a reference that is
measured alternately, so that the ratio is meaningful. Counts of instructions and allocations are the same on
every machine with the same libraries.

Run it with `make bench`, which builds what it needs. The Rust reference needs cargo, and serde_json from
crates.io or from Debian (librust-serde-json-dev, librust-serde-derive-dev). It is omitted if they are missing.
"""

import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import consensus
from counted import instructions_per_line, under_valgrind, without_debug_information

HERE = Path(__file__).resolve().parent
BUILD = HERE.parent / ".build" / "release"
# Where all measurements are written.
DOCUMENTS = HERE / "Results"
NODE, EDDY, LOOP = BUILD / "eddy-node", BUILD / "eddy", BUILD / "LoopBenchmark"
REFERENCE = [sys.executable, str(HERE / "reference_echo.py")]
RUST = HERE / "ReferenceRust"
DEBIANS_CRATES = Path("/usr/share/cargo/registry")

INIT = {"src": "c0", "dest": "n1", "body": {"type": "init", "msg_id": 1, "node_id": "n1", "node_ids": ["n1"]}}
MESSAGES = 200_000
RUNS = 7


# The results: titled tables, in the order of measurement.


def figures(lines):
    """The numbers of the tables by title and row. Of a cell such as `2.5 ms` it is the first number."""
    found, title = {}, ""
    for line in lines:
        if line.startswith("## "):
            title = line[3:]
        elif line.startswith("| ") and not line.startswith("| ---"):
            name, *cells = [cell.strip() for cell in line.strip("| ").split(" | ")]
            numbers = [re.match(r"[\d,.]+", cell) for cell in cells]
            found[title, name] = [float(number.group().replace(",", "")) for number in numbers if number and number.group() != "."]
    return found


# By how much a figure may differ from the last one: times of a shared machine, and counts.
NOISE, COUNT_NOISE = 0.3, 0.03


def changes(before, after):
    """Sentences on the figures that differ from the last results by more than the noise."""
    for key, numbers in after.items():
        noise = COUNT_NOISE if "counted" in key[0] else NOISE
        for old, new in zip(before.get(key, []), numbers):
            if old and abs(new / old - 1) > noise:
                yield f"changed by {100 * (new / old - 1):+.0f} %: {key[0]}, {key[1]}: {old:,g} to {new:,g}"


class Results:
    def __init__(self):
        self.lines = []

    def say(self, line=""):
        print(line, flush=True)
        self.lines.append(line)

    def table(self, title, *columns):
        self.say(f"\n## {title}\n")
        self.row(*columns)
        self.row(*["---"] * len(columns))

    def row(self, *cells):
        self.say("| " + " | ".join(str(cell) for cell in cells) + " |")


def medians(runs, **measurements):
    """The median of each measurement. They alternate, so that noise affects all of them alike."""
    values = {name: [] for name in measurements}
    for _ in range(runs):
        for name, measure in measurements.items():
            values[name].append(measure())
    return {name: statistics.median(each) for name, each in values.items()}


# Echo.


def build_rust_reference():
    """Builds the Rust reference, with Debian's crates if installed. Returns its path, or None if that fails."""
    if not shutil.which("cargo"):
        return None
    command = ["cargo", "build", "--release", "--quiet", "--manifest-path", RUST / "Cargo.toml"]
    if any(DEBIANS_CRATES.glob("serde_json-*")):
        sources = ["source.crates-io.replace-with='debian'", f"source.debian.directory='{DEBIANS_CRATES}'"]
        command += ["--offline", *(word for source in sources for word in ("--config", source))]
    target = BUILD.parent / "reference-rust"
    if subprocess.run([*command, "--target-dir", target], stderr=subprocess.DEVNULL).returncode != 0:
        return None
    return target / "release" / "reference-echo"


def compact(message):
    return json.dumps(message, separators=(",", ":")) + "\n"


def write_messages(path, count):
    with open(path, "w") as file:
        file.write(compact(INIT))
        for i in range(count):
            body = {"type": "echo", "msg_id": i + 2, "echo": f"Please echo {i % 128}"}
            file.write(compact({"src": "c1", "dest": "n1", "body": body}))
    return path


def seconds_to_pipe(command, path):
    """The seconds that a program takes to process a file, with its output piped to `cat`."""
    start = time.perf_counter()
    with open(path) as file:
        program = subprocess.Popen(command, stdin=file, stdout=subprocess.PIPE)
        subprocess.run(["cat"], stdin=program.stdout, stdout=subprocess.DEVNULL, check=True)
    program.stdout.close()
    if program.wait() != 0:
        sys.exit(f"{command[0]} failed")
    return time.perf_counter() - start


def measure_echo(results, directory, rust):
    messages = write_messages(directory / "messages", MESSAGES)
    who = {
        "eddy-node": [NODE, "echo"],
        "`cat`, the same bytes": ["cat"],
        "Rust with serde_json": [rust],
        "Python's standard library": REFERENCE,
    }
    if rust is None:
        del who["Rust with serde_json"]
    took = medians(RUNS, **{name: lambda command=command: seconds_to_pipe(command, messages) for name, command in who.items()})
    results.table(
        f"Echo: {MESSAGES:,} messages read from a file and written to a pipe", "program", "messages per second", "time relative to `cat`")
    for name, seconds in took.items():
        results.row(name, f"{MESSAGES / seconds:,.0f}", f"{seconds / took['`cat`, the same bytes']:.2f}")


def count_echo(results, directory, rust):
    results.table("Echo: instructions and allocations, counted by valgrind", "measure", "result")
    if not shutil.which("valgrind"):
        return results.row("instructions and allocations", "not counted: valgrind is not installed")
    binary = without_debug_information(NODE, directory)
    few, many = 10_000, 20_000
    paths = {count: write_messages(directory / f"messages-{count}", count) for count in (few, many)}

    def instructions(*command):
        """The instructions per message, and those of the start."""
        return instructions_per_line([*command], *paths.items())

    each, start = instructions(binary, "echo")
    results.row("instructions per message", f"{each:,.0f}")
    results.row(f"instructions per message over {MESSAGES:,} messages, including startup", f"{each + start / MESSAGES:,.0f}")
    if rust is not None:
        results.row("instructions per message, Rust with serde_json", f"{instructions(rust, 'echo')[0]:,.0f}")
    ways = {"fields": "with a custom handler that reads individual fields", "codable": "with a `Codable` type", "async": "with an `AsyncHandler`"}
    loops = without_debug_information(LOOP, directory)
    for way, words in ways.items():
        results.row(f"instructions per message, {words}", f"{instructions(loops, 'echo', way)[0]:,.0f}")

    def allocations(path):
        with open(path) as file:
            return under_valgrind(["--tool=memcheck"], [binary, "echo"], r"heap usage: ([\d,]+) allocs", file)[0]

    results.row(f"allocations from the {few:,}th message to the {many:,}th", allocations(paths[many]) - allocations(paths[few]))


# The daemon's start, and its memory when idle.


def first_reply(command):
    """The seconds from the start of a process until it answers one line, and its resident memory then, in KiB."""
    start = time.perf_counter()
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
        process.stdin.write(compact(INIT).encode())
        process.stdout.readline()
        took = time.perf_counter() - start
        status = Path(f"/proc/{process.pid}/status").read_text()
        process.stdin.close()
    return took, int(re.search(r"VmRSS:\s+(\d+)", status).group(1))


def measure_start(results):
    took = medians(
        3 * RUNS,
        node=lambda: first_reply([NODE, "echo"])[0],
        cat=lambda: first_reply(["cat"])[0],
        reference=lambda: first_reply([*REFERENCE[:1], "-u", *REFERENCE[1:]])[0],
    )
    memory = first_reply([NODE, "echo"])[1]
    results.table("Daemon startup and idle memory", "measure", "result", "relative to `cat`", "relative to Python")
    results.row(
        "time from process start to the first reply", f"{took['node'] * 1e3:.1f} ms", f"{took['node'] / took['cat']:.2f}",
        f"{took['node'] / took['reference']:.2f}")
    results.row("resident memory when idle", f"{memory / 1024:.1f} MiB", "", "")


# The costs within the event loop.


def loop_costs():
    """The output of LoopBenchmark: by name, nanoseconds by size (None if there is no size)."""
    costs = {}
    for line in subprocess.run([LOOP], stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines():
        name, size, nanoseconds = line.split("\t")
        costs.setdefault(name, {})[int(size) if size else None] = float(nanoseconds)
    return costs


def daemon_round_trip():
    """The nanoseconds of a round trip between two daemons, each of whose outputs is the other's input."""
    ends = {name: os.pipe() for name in ("a", "b")}
    daemons = [
        subprocess.Popen([LOOP, "ping"], stdin=ends[mine][0], stdout=ends[other][1], stderr=subprocess.PIPE, text=True)
        for mine, other in (("a", "b"), ("b", "a"))
    ]
    for name, (_, to_daemon) in ends.items():
        body = {"type": "init", "msg_id": 1, "node_id": name, "node_ids": ["a", "b"]}
        os.write(to_daemon, compact({"src": "c", "dest": name, "body": body}).encode())
    os.write(ends["a"][1], compact({"src": "c", "dest": "a", "body": {"type": "start"}}).encode())
    line = next(line for line in daemons[0].stderr if "nanoseconds" in line)
    for daemon in daemons:
        daemon.terminate()
        daemon.communicate()
    for pair in ends.values():
        for end in pair:
            os.close(end)
    return float(re.search(r"nanoseconds=(\d+)", line).group(1))


def measure_loop(results):
    costs = loop_costs()
    results.table("Event loop overhead", "measure", "nanoseconds")
    for name, by_size in costs.items():
        if None in by_size:
            results.row(name, f"{by_size[None]:,.0f}")
    results.row("round trip between two daemons", f"{medians(3, trip=daemon_round_trip)['trip']:,.0f}")

    growing = {name: by_size for name, by_size in costs.items() if None not in by_size}
    sizes = sorted(set().union(*growing.values()))
    results.table("Cost of one action in nanoseconds, by size", "measure", *(f"{size:,}" for size in sizes))
    for name, by_size in growing.items():
        results.row(name, *(f"{by_size[size]:,.0f}" for size in sizes))


# The workbench.


def simulation_seconds(nodes, seeds, directory):
    """The processor seconds of a checked simulation with 20 s of virtual operation, the mean of the seeds."""
    flags = ["--node-count", nodes, "--rate", 100, "--latency", 100, "--time-limit", 20]
    command = [EDDY, "simulate", "-w", "broadcast", *flags, "--seeds", f"1..{seeds}", "--jobs", 1]
    before = os.times()
    subprocess.run([str(word) for word in command], cwd=directory, stdout=subprocess.DEVNULL, check=True)
    after = os.times()
    return (after.children_user + after.children_system - before.children_user - before.children_system) / seeds


def measure_simulation(results, directory):
    # Ten seconds of recovery follow in virtual time. The ratio leaves them out.
    results.table(
        "Simulating and checking broadcast: 100 operations per second, 100 ms between nodes, 20 s plus recovery",
        "nodes", "CPU time per run", "virtual seconds per CPU second, not counting recovery")
    for nodes, seeds, runs in [(5, 10, 5), (25, 10, 5), (100, 3, 3), (1_000, 1, 3)]:
        took = medians(runs, time=lambda: simulation_seconds(nodes, seeds, directory))["time"]
        results.row(f"{nodes:,}", f"{took * 1e3:,.0f} ms", f"{20 / took:,.0f}")


def echo_operations(directory, clients, prefix=()):
    seconds = 3
    flags = ["--node-count", 1, "--concurrency", clients, "--rate", 1_000_000, "--time-limit", seconds, "--quiet"]
    command = [*prefix, EDDY, "test", "-w", "echo", "--bin", NODE, *flags, "--", "echo"]
    subprocess.run([str(word) for word in command], cwd=directory, stdout=subprocess.DEVNULL, check=True)
    stats = json.loads((directory / "store" / "latest" / "results.json").read_text())["stats"]
    return stats["ok-count"] / seconds


def measure_test(results, directory):
    results.table("Throughput of `eddy test -w echo` with one node", "clients", "operations per second")
    rows = {str(clients): (clients, ()) for clients in (1, 10, 100)}
    if shutil.which("taskset"):
        # With one client the two processes alternate, so waking the other core dominates.
        rows["1, with all processes on one core"] = (1, ("taskset", "-c", "0"))
    rates = medians(3, **{name: lambda row=row: echo_operations(directory, *row) for name, row in rows.items()})
    for name, rate in rates.items():
        results.row(name, f"{rate:,.0f}")


def measure_long_run(results, directory):
    """A run of about a million operations: its memory, and the time from the last operation to verdict and report."""
    flags = ["--node-count", 1, "--concurrency", 100, "--rate", 250_000, "--time-limit", 5]
    command = [EDDY, "test", "--verbose", "-w", "echo", "--bin", NODE, *flags, "--", "echo"]
    with subprocess.Popen([str(word) for word in command], cwd=directory, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
        ended = next(time.perf_counter() for line in process.stderr if line.startswith("finished"))
        process.stderr.read()
        _, status, usage = os.wait4(process.pid, 0)
        took = time.perf_counter() - ended
        process.returncode = os.waitstatus_to_exitcode(status)
    count = json.loads((directory / "store" / "latest" / "results.json").read_text())["stats"]["ok-count"]
    results.table("A long run: `eddy test -w echo`, 100 clients, 5 s", "measure", "result")
    results.row("operations", f"{count:,}")
    results.row("time from the last operation to the verdict and the HTML report", f"{took:.1f} s")
    results.row("peak memory", f"{usage.ru_maxrss / 1024:.0f} MiB")


def measure_runs(results, directory):
    """The processor time of simulated runs from the command to the page, and of the seeds of a swarm."""
    runs = {
        "broadcast, 25 nodes, 100 operations per second for 20 s": "-w broadcast --node-count 25 --rate 100 --latency 100 --time-limit 20",
        "kafka, 2 nodes, 1,000 operations per second for 20 s": "-w kafka --node-count 2 --concurrency 2n --rate 1000 --time-limit 20",
        "broadcast, 300 seeds with `--swarm`": "-w broadcast --swarm --seeds 1..300 --jobs 1",
    }

    def seconds(flags):
        before = os.times()
        subprocess.run([EDDY, "simulate", *flags.split()], cwd=directory, stdout=subprocess.DEVNULL, check=True)
        after = os.times()
        return after.children_user + after.children_system - before.children_user - before.children_system

    results.table("CPU time of `eddy simulate`, including the checks and the HTML report", "measure", "CPU time")
    for name, took in medians(5, **{name: lambda flags=flags: seconds(flags) for name, flags in runs.items()}).items():
        results.row(name, f"{took * 1e3:,.0f} ms")


# Consensus, on real files.


def measure_consensus(results):
    results.table("Durable lin-kv writes: 100 clients, no latency between nodes", "nodes", "measure", "result")
    for nodes in (1, 3):
        # Beside the programs: a folder for temporary files may lie in memory.
        with tempfile.TemporaryDirectory(dir=BUILD) as name:
            rates = [consensus.committed_per_second(Path(name) / str(run), nodes)[0] for run in range(3)]
            syncs = consensus.syncs_per_write(Path(name) / "syncs", nodes)
        results.row(nodes, "writes committed per second", f"{statistics.median(rates):,.0f}")
        results.row(nodes, "fdatasync calls per write, summed over all nodes", "not counted: strace is not installed" if syncs is None else f"{syncs:.3f}")


def main():
    results = Results()
    results.say("# Throughput, startup time and memory use\n")
    results.say(
        "`make bench` writes this page. Times are medians of several runs. Times are noisy on a shared machine, so\n"
        "compare ratios instead of absolute times. Instruction counts and allocation counts do not depend on the\n"
        "machine's load.")
    results.say(f"\nCPUs: {os.cpu_count()}. Load average at the start: {os.getloadavg()[0]:.1f}.")
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        rust = build_rust_reference()
        measure_echo(results, directory, rust)
        count_echo(results, directory, rust)
        measure_start(results)
        measure_loop(results)
        measure_simulation(results, directory)
        measure_runs(results, directory)
        measure_test(results, directory)
        measure_long_run(results, directory)
        measure_consensus(results)
    path = DOCUMENTS / "bench.md"
    before = figures(path.read_text().splitlines()) if path.exists() else {}
    for change in changes(before, figures(results.lines)):
        print(change)
    path.write_text("\n".join(results.lines) + "\n")


if __name__ == "__main__":
    main()
