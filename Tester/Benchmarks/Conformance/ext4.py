#!/usr/bin/env python3
"""Compares what a loss of power leaves on a real ext4 with what it leaves in Eddy's model, and writes Tester/Benchmarks/Conformance/Results/ext4.md.

It fails if the model keeps something that ext4 has lost, apart from the known limits of the table. The model may lose more.
`make ext4` runs it. The real side needs root, /dev/fuse, loop devices and mkfs.ext4; where they are missing, it says so and
exits with 2. `--model` needs none of them.
"""
import argparse
import json
import math
import os
import platform
import subprocess
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from common import DOCUMENTS, EDDY, HERE
from ext4_calls import Calls, Tree, split, tree, waits
from ext4_device import Device, Machine, Unavailable, formatted, with_machine
from ext4_order import History
from ext4_scenarios import TABLE, Scenario, drawn

# Seconds that the device takes for a write, in each run of a scenario. Some results depend on a race with it.
LATENCIES = [0.002, 0, 0]
# Loop devices in use at a time, and nodes of one simulation.
DEVICES, NODES = 6, 50
# What the clocks of the nodes show at the start.
DATE = 1_800_000_000
# Seconds before the calls begin. After them, the first sync of a disk with `--disk-faults fail` fails.
QUIET = 12
SAME, LOSES_MORE, KEEPS_MORE = "the same", "loses more", "KEEPS MORE"
empty_disk = cache(formatted)


@dataclass
class Outcome:
    left: Tree
    failed_calls: list[str]

    def __str__(self) -> str:
        return ", ".join(f"{path}: {contents}" for path, contents in self.left.items()) or "nothing"


@dataclass
class Comparison:
    scenario: Scenario
    real: list[Outcome]
    model: Outcome

    @property
    def verdict(self) -> str:
        if all(real == self.model for real in self.real):
            return SAME
        history = History(self.scenario)
        for real in self.real:
            if real.failed_calls != self.model.failed_calls or not history.is_no_newer(self.model.left, real.left):
                return KEEPS_MORE
        return SAME if self.model in self.real else LOSES_MORE

    @property
    def real_text(self) -> str:
        return " or ".join(sorted(set(map(str, self.real))))

    def __str__(self) -> str:
        lines = [f"{self.verdict}: {self.scenario}", f"ext4:  {self.real_text}", f"model: {self.model}"]
        if any(real.failed_calls != self.model.failed_calls for real in self.real):
            lines.append(f"failed on ext4: {self.real[0].failed_calls}, in the model: {self.model.failed_calls}")
        return "\n  ".join(lines)


def expiry() -> float:
    """The seconds after which this machine writes dirty pages."""
    return int(Path("/proc/sys/vm/dirty_expire_centisecs").read_text()) / 100


def on_ext4(scenario: Scenario, latency: float) -> Outcome:
    def work(machine: Machine) -> Outcome:
        with machine.mounted() as root:
            os.mkdir(f"{root}/node")
            calls = Calls(f"{root}/node", expiry(), lambda data: machine.order("refuse", data))
            calls.prepare(scenario.before)
            machine.order("latency", b"%f" % latency)
            failed = calls(scenario.calls)
            machine.order("lose")
            calls.close()
        machine.order("restart")
        with machine.mounted() as root:
            return Outcome(tree(f"{root}/node"), failed)

    return with_machine(Device(empty_disk()), work)


def in_model(eddy: str, scenarios: list[Scenario]) -> list[Outcome]:
    outcomes: dict[Scenario, Outcome] = {}
    for flags in [], ["--disk-faults", "fail"]:
        alike = [scenario for scenario in scenarios if bool(scenario.failing_syncs) == bool(flags)]
        for at in range(0, len(alike), NODES):
            outcomes.update(zip(alike[at:], simulate(eddy, alike[at:at + NODES], flags)))
    return [outcomes[scenario] for scenario in scenarios]


def simulate(eddy: str, scenarios: list[Scenario], flags: list[str]) -> list[Outcome]:
    """Each scenario is a node, and all nodes lose their power at once."""
    loss = QUIET + math.ceil(max(waits(scenario.calls) for scenario in scenarios))
    nodes = [f"n{number}" for number in range(len(scenarios))]
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "scenarios").write_text(json.dumps([(scenario.before, scenario.calls) for scenario in scenarios]))
        command = [
            eddy, "simulate", "-w", "echo", "--bin", str(HERE / "ext4_calls.py"), "--node-count", str(len(nodes)),
            "--operations", "0", "--date", str(DATE), "--time-limit", str(loss + 2), "--store", f"{folder}/store", *flags,
            "--fault", f"power-loss {','.join(nodes)} {loss}..{loss + 1}",
            "--", "{dir}", f"{folder}/scenarios", str(DATE + loss)]
        output = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
        outcomes = []
        for node, scenario in zip(nodes, scenarios):
            log = Path(folder, f"store/latest/node-logs/{node}.log")
            lines = log.read_text().splitlines() if log.exists() else []
            said = {word: rest for word, _, rest in (line.partition(" ") for line in lines)}
            if "left" not in said or "failed" not in said:
                sys.exit("\n".join([f"{node} has not finished `{scenario.calls}`.", *lines, output]))
            outcomes.append(Outcome(json.loads(said["left"]), json.loads(said["failed"])))
        return outcomes


def compare(eddy: str, scenarios: list[Scenario]) -> list[Comparison]:
    """Scenarios that wait run once, the longest first."""
    models = in_model(eddy, scenarios)
    with ProcessPoolExecutor(min(DEVICES, len(scenarios))) as pool:
        runs = {
            each: [pool.submit(on_ext4, each, latency) for latency in LATENCIES[:1 if waits(each.calls) > 1 else None]]
            for each in sorted(scenarios, key=lambda each: -waits(each.calls))}
        return [Comparison(each, [run.result() for run in runs[each]], model) for each, model in zip(scenarios, models)]


def shrunk(eddy: str, found: Comparison) -> Comparison:
    """Removes each call without which the model still keeps more, from the last to the first."""
    for at in reversed(range(len(split(found.scenario.calls)))):
        calls = split(found.scenario.calls)
        [shorter] = compare(eddy, [replace(found.scenario, calls="; ".join(calls[:at] + calls[at + 1:]))])
        if shorter.verdict == KEEPS_MORE:
            found = shorter
    return found


def check_model(eddy: str) -> int:
    """The number of scenarios of the table in which the model does not leave what the table says."""
    scenarios = [scenario for section in TABLE.values() for scenario in section]
    wrong = 0
    for scenario, outcome in zip(scenarios, in_model(eddy, scenarios)):
        expected = scenario.model or scenario.left
        if str(outcome) != expected or outcome.failed_calls != [f"{call}: EIO" for call in scenario.failing_syncs]:
            wrong += 1
            print(f"{scenario}\n  expected: {expected}\n  model:    {outcome}", *outcome.failed_calls)
    print(f"{len(scenarios)} scenarios, {wrong} wrong")
    return wrong


def check_random(eddy: str, seeds: range, verbose: bool) -> list[str]:
    """The verdicts. What the model keeps wrongly is printed with its shortest sequence."""
    verdicts = []
    for seed, found in zip(seeds, compare(eddy, [drawn(seed) for seed in seeds])):
        verdicts.append(found.verdict)
        if verdicts[-1] == KEEPS_MORE:
            print(f"seed {seed}: {shrunk(eddy, found)}", flush=True)
        elif verdicts[-1] == LOSES_MORE and verbose:
            print(f"seed {seed}: {found}", flush=True)
    print(summary(verdicts))
    return verdicts


def summary(verdicts: list[str]) -> str:
    return (
        f"The model matches ext4 in {verdicts.count(SAME)} of {len(verdicts)} cases.\n"
        f"The model loses more data than ext4 in {verdicts.count(LOSES_MORE)}, "
        f"and keeps data that ext4 lost in {verdicts.count(KEEPS_MORE)}.")


def document(table: list[Comparison], random: list[str]) -> str:
    version = subprocess.run(["mkfs.ext4", "-V"], capture_output=True, text=True).stderr.split()[1]
    lines = [
        "# Power loss on ext4 compared with the disk model", "",
        "`make ext4` writes this page, which compares the files that survive a power loss on a real ext4 file system and\n"
        "in Eddy's [disk model](../../../../docs/guides/test-durability.md#the-disk-model).\n\n"
        "## Method\n\n"
        f"The test uses Linux {platform.release().split('-')[0]}, mke2fs {version}, blocks of 4,096 bytes and the default\n"
        "mount options (`data=ordered`, `delalloc`, `dioread_nolock`). The file system is on a loop device, whose backing\n"
        "file is served through FUSE.\n\n"
        "The power fails right after a scenario's last call, and the device keeps only the writes that were followed by a\n"
        "flush. The kernel then mounts the file system again. Each scenario runs three times, and in one of the three\n"
        "runs each device write takes 2 ms. A scenario that waits for seconds runs only once. The same calls also run\n"
        "under `eddy simulate`.\n\n"
        "## Notation\n\n"
        "`Tester/Benchmarks/Conformance/ext4_calls.py` defines the calls. Numbers are byte offsets, byte counts or milliseconds. Each write\n"
        "uses the next letter of the alphabet, so `A100 _50` means 100 bytes from the first write, followed by 50 zeros.\n"
        "Files stay open until `close`.\n\n"
        "- `empty` opens a file with `O_TRUNC`.\n"
        "- `direct` writes with `O_DIRECT`.\n"
        "- `store` writes to a shared memory mapping.\n"
        "- `reserve` allocates space beyond the end of a file.\n"
        "- `commit` calls fsync on a changed directory, which commits the journal.\n"
        "- `fail` is an fsync during which the device rejects the last write.\n"
        f"- `expire` waits 12 s longer than `vm.dirty_expire_centisecs`. That setting is {expiry():.0f} s on the test\n"
        "  machine, and 30 s by default and in the model.\n\n"
        "## Results", "",
        f"**Scenarios in the tables below.**\n{summary([found.verdict for found in table])}", "",
        f"**Random sequences of up to 16 calls.**\n{summary(random)}"]
    for found in table:
        if found.scenario.limit and found.verdict == KEEPS_MORE:
            lines += [
                "", "**A known limit.** The model keeps data that ext4 loses after these calls:",
                f"`{found.scenario.calls}`.", found.scenario.limit]
    lines += [
        "",
        "**The disk's write cache.** Linux eventually sends an overwrite to the disk, but an idle file system sends no\n"
        "flush afterward. The model assumes that the disk writes out its cache within seconds. The scenario with an\n"
        "expired overwrite therefore ends with `commit`.\n\n"
        "**Punched blocks.** The model treats a punched or zeroed block as allocated once the block is synced. After an\n"
        "unsynced append to that block and a commit, the model leaves zeros at the end of the file, whereas ext4 keeps\n"
        "the old size."]
    comparisons = {found.scenario: found for found in table}
    for title, scenarios in TABLE.items():
        lines += ["", f"## {title}"]
        for before in dict.fromkeys(scenario.before for scenario in scenarios):
            lines += [
                "", f"These scenarios start from the durable result of `{before}`:", "",
                "| calls | files on ext4 | files in the model |", "| --- | --- | --- |"]
            for found in (comparisons[scenario] for scenario in scenarios if scenario.before == before):
                model = SAME if found.real_text == str(found.model) else str(found.model)
                lines.append(f"| `{found.scenario.calls}` | {found.real_text} | {model} |")
    return "\n".join(lines) + "\n"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--eddy", default=str(EDDY), help="the program to test")
    parser.add_argument("--model", action="store_true", help="only compare the model with the answers in the table")
    parser.add_argument("--random", type=int, nargs=2, metavar=("FIRST", "LAST"), help="only these seeds of random sequences")
    parser.add_argument("--verbose", action="store_true", help="also print random sequences in which the model loses more")
    options = parser.parse_args()
    if options.model:
        return 1 if check_model(options.eddy) else 0
    try:
        on_ext4(Scenario("", ""), 0)
    except (OSError, Unavailable) as error:
        print(f"Unknown: ext4 cannot be measured without root, /dev/fuse, a loop device and mkfs.ext4: {error}", file=sys.stderr)
        return 2
    first, last = options.random or (1, 500)
    verdicts = check_random(options.eddy, range(first, last + 1), options.verbose)
    if not options.random:
        print(f"The table takes {expiry() + 12:.0f} s or more.", flush=True)
        table = compare(options.eddy, [scenario for section in TABLE.values() for scenario in section])
        print(*(found for found in table if found.verdict != SAME), sep="\n")
        (DOCUMENTS / "ext4.md").write_text(document(table, verdicts))
        verdicts += [found.verdict for found in table if not found.scenario.limit]
    return 1 if KEEPS_MORE in verdicts else 0


if __name__ == "__main__":
    sys.exit(main())
