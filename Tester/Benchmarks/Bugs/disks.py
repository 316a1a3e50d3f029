#!/usr/bin/env python3
"""Measures the disk tables of Examples/Servers/README.md again, and writes the counts. `make disk-figures` runs it.

The page says what is run: a server's command, a row's setting, a column's flags, and a cell's number of seeds. An empty cell
stays empty. The counts follow from the seeds and from the versions of the servers. Servers that are not installed are left out.
"""

import argparse
import re
import shlex
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from common import EDDY, ROOT

sys.path.insert(0, str(ROOT / "Tester" / "Tests" / "Scripts" / "Documents"))
from rules import reason_to_skip

PAGE = ROOT / "Examples" / "Servers" / "README.md"


def cells(line: str) -> list[str]:
    """The cells of a table's row; none of another line."""
    return [cell.strip().replace("\\|", "|") for cell in re.split(r"(?<!\\)\|", line)[1:-1]] if line.startswith("|") else []


def code(cell: str) -> str:
    """What a cell has between backquotes."""
    return "".join(re.findall(r"`([^`]*)`", cell)[:1])


def server_flags(page: str, adapter: str, setting: str) -> list[str]:
    """The flags of the adapter's first command on the page, up to the time limit, with this setting."""
    commands = re.findall(rf"^eddy simulate (.*/{re.escape(adapter)} .*?)--time-limit", page.replace("\\\n", ""), re.MULTILINE)
    words = [str(ROOT / word) if word.endswith(adapter) else word for word in shlex.split(commands[0])]
    words = [word for word in words if word != "--env" and not word.startswith("OPTIONS=")]
    return words + (["--env", f"OPTIONS={setting}"] if setting else [])


def sweep(command: list[str], seeds: int) -> Counter:
    """How many seeds are `failing`, `unknown` and `not reproducible`."""
    command = [*command, "--seeds", f"1..{seeds}", "--no-reruns", "--", "{dir}"]
    with tempfile.TemporaryDirectory() as folder, subprocess.Popen(
        command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
    ) as process:
        assert process.stdout
        for line in process.stdout:
            print(f"  {line.partition(' eddy simulate')[0].rstrip()}", flush=True)
            if re.match(rf"{seeds} seeds?, ", line):
                process.communicate()
                return Counter({kind: int(count) for count, kind in re.findall(r"(\d+) (failing|unknown|not reproducible)", line)})
    sys.exit(f"{shlex.join(command)} has ended with exit code {process.returncode}")


def measure(command: list[str], seeds: int) -> str:
    """The text of a cell."""
    found = sweep(command, seeds)
    if "--verify" in command:
        return f"{found['not reproducible']} of {seeds}"
    text = f"{found['failing']} of {seeds}" + (f", {found['unknown']}?" if found["unknown"] else "")
    if found["failing"] and "--disk-faults" not in command:
        text += f" (kill: {sweep([word.replace('power-loss', 'kill') for word in command], seeds)['failing']})"
    return text


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", nargs="?", default="", help="a regular expression for the server and its setting; default: all")
    parser.add_argument("--columns", default=".*", help="a regular expression for whole names of columns, such as verify")
    parser.add_argument("--eddy", default=str(EDDY), help="the program")
    parser.add_argument("--jobs", default="2", help="runs at a time")
    arguments = parser.parse_args()
    page = PAGE.read_text()
    rows = [row for line in page.splitlines() if (row := cells(line))]
    flags = {row[0]: shlex.split(code(row[1])) for row in rows if code(row[1]).startswith("--time-limit")}
    header: list[str] = []
    for row in rows:
        header = row if row[0] == "server" else header
        adapter = re.search(r"\((\w+\.py)\)", row[0])
        if not adapter or not re.search(arguments.rows, f"{row[0]} {row[1]}") or reason_to_skip(f"/{adapter[1]}"):
            continue
        for index, column in enumerate(header):
            if column not in flags or not row[index] or not re.fullmatch(arguments.columns, column):
                continue
            command = [arguments.eddy, "simulate", *server_flags(page, adapter[1], code(row[1])), *flags[column]]
            start = time.monotonic()
            cell = measure([*command, "--jobs", arguments.jobs], int(re.findall(r"of (\d+)", row[index])[0]))
            print(f"{adapter[1]}, {row[1]}, {column}: {cell}, after {time.monotonic() - start:.0f} s", flush=True)
            write(header, row, index, cell)


def write(header: list[str], row: list[str], index: int, cell: str) -> None:
    """Replaces a cell at once, so that a measurement that is interrupted keeps what it has."""
    lines = PAGE.read_text().splitlines()
    table = [cells(line) for line in lines]
    place = next(place for place in range(table.index(header), len(table)) if table[place][:2] == row[:2])
    table[place][index] = cell
    lines[place] = "|" + "".join(f" {text} |" if text else " |" for text in table[place])
    PAGE.write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
