#!/usr/bin/env python3
"""Measures the checkers on long histories, and writes Tester/Benchmarks/Speed/Results/checkers.md.

Run it with `make checkers`, which builds what it needs. For the comparison with Porcupine, see check_command.py.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from check_command import sections
from common import BUILD, DOCUMENTS, EDDY, ROOT
from histories import OPERATIONS, write_history

sys.path.append(str(ROOT / "Benchmarks"))
from bench import Results

HISTORIES = {
    "cas": "100,000 reads, writes and compare-and-sets of 5 values, 10 keys",
    "unique": "1,000,000 reads and writes of unique values, 10 keys",
    "append": "1,000,000 list-append transactions of 1 to 4 reads or appends, strict serializable",
}


def main():
    results = Results()
    results.say("# Checker speed and memory use")
    results.say(
        "\n`make checkers` writes this page. Each history is valid. In the first table, ten clients' operations overlap, and the\n"
        "CPU time covers only the checker, on one core. The memory includes the history.\n")
    results.row("history", "CPU time", "memory")
    results.row("---", "---", "---")
    for name, title in HISTORIES.items():
        output = subprocess.run([BUILD / "CheckerBenchmark", name], check=True, capture_output=True, text=True).stdout
        seconds, memory = map(float, output.split())
        results.row(title, f"{seconds:.2f} s", f"{memory / 1024:.0f} MiB")
    for text in sections(EDDY):
        results.say(text)
    results.say("\n## Maelstrom workloads in Eddy's `history.jsonl` format\n")
    results.say(
        "Each measurement is one run of `eddy check -w WORKLOAD` on 1,000,000 operations, including reading the file and writing\n"
        "the HTML report. Ten clients take turns, so their operations do not overlap, and no operation times out.\n")
    results.row("workload", "CPU time", "memory")
    results.row("---", "---", "---")
    with tempfile.TemporaryDirectory() as name:
        path = Path(name) / "history.jsonl"
        for workload in OPERATIONS:
            write_history(path, workload, 1_000_000)
            command = [EDDY, "check", path, "-w", workload, "--output", Path(name) / "out"]
            process = subprocess.Popen(command, stdout=subprocess.DEVNULL)
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
            if process.returncode:
                raise SystemExit(f"the history of {workload} is not valid")
            results.row(workload, f"{usage.ru_utime + usage.ru_stime:.1f} s", f"{usage.ru_maxrss / 1024:.0f} MiB")
    (DOCUMENTS / "checkers.md").write_text("\n".join(results.lines) + "\n")


if __name__ == "__main__":
    main()
