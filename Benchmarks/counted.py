"""Counts the instructions and allocations of a program with valgrind: other work on the machine does not change them."""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path


def without_debug_information(program, directory):
    """A copy that valgrind can read: it fails on the debug information of a static Swift runtime."""
    copy = directory / program.name
    subprocess.run(["strip", "-g", "-o", copy, program], check=True)
    return copy


def under_valgrind(tool, command, pattern, stdin=None, env=None):
    """The number that a valgrind tool prints after a run, found by a pattern, and the run's standard output."""
    # Not a pipe: a program writes once more whenever one is full, which depends on its reader.
    with tempfile.TemporaryFile("w+") as output:
        run = subprocess.run(["valgrind", *tool, *command], stdin=stdin, stdout=output, stderr=subprocess.PIPE, text=True, env=env)
        output.seek(0)
        text = output.read()
    found = re.search(pattern, run.stderr)
    if not found:
        sys.exit(f"valgrind gave no count for {command}:\n{run.stderr}")
    return int(found.group(1).replace(",", "")), text


def instructions(command, stdin=None):
    """The instructions of a run, and its standard output."""
    return under_valgrind(["--tool=callgrind", "--callgrind-out-file=/dev/null"], command, r"Collected : (\d+)", stdin)


def build_allocation_counter(directory: Path) -> Path:
    """The library with which cachegrind counts allocations. callgrind needs none, but takes twice as long."""
    source, library = Path(__file__).with_name("count_allocations.c"), directory / "count_allocations.so"
    subprocess.run(["clang", "-O2", "-fno-builtin", "-shared", "-fPIC", "-o", library, source], check=True)
    return library


def instructions_and_allocations(command, counter, stdin=None):
    """The instructions of a run, its calls of the allocator, and its standard output. Processes that it forks included."""
    with tempfile.TemporaryDirectory() as directory:
        tool = ["--tool=cachegrind", "--cache-sim=no", "--vex-guest-chase=no", f"--cachegrind-out-file={directory}/%p"]
        output = under_valgrind(tool, command, r"I +refs: +([\d,]+)", stdin, os.environ | {"LD_PRELOAD": str(counter)})[1]
        profiles = [path.read_text() for path in Path(directory).iterdir()]
    counts = [int(re.search(r"^summary: (\d+)", profile, re.MULTILINE).group(1)) for profile in profiles]
    return sum(counts), sum(map(allocations, profiles)), output


def allocations(profile):
    """The calls of the allocator in a profile."""
    found = re.search(r"^fn=count_allocation\n0 (\d+)$", profile, re.MULTILINE)
    return int(found.group(1)) if found else sys.exit("The program has not called the allocator of count_allocations.c.")


def instructions_per_line(command, few, many):
    """The instructions for each further line of input, and those of the start, from two files of (lines, path)."""
    counts = []
    for _, path in (few, many):
        with open(path) as file:
            counts.append(instructions(command, file)[0])
    each = (counts[1] - counts[0]) / (many[0] - few[0])
    return each, counts[0] - few[0] * each
