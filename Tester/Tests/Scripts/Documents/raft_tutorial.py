#!/usr/bin/env python3
"""Checks the failure that each chapter of docs/tutorials/raft quotes, by running the reference node with the chapter's bug.

A chapter's command selects the schedule, and the block after the command is an excerpt of the output. --update rewrites the
excerpts and the diagrams. After an update, check that the text below each diagram still describes the run.
"""
import argparse
import os
import re
import shlex
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from documents import ROOT, is_excerpt, run
from tutorial import shorten

CHAPTERS = ROOT / "docs" / "tutorials" / "raft"
IMAGES = ROOT / "docs" / "images"
REFERENCE = ROOT / "Tester" / "Tests" / "Scripts" / "RaftLab" / "reference.py"
QUOTE = re.compile(r"--schedule (?P<schedule>\S+)\n```\n\n```\n(?P<excerpt>.*?)^```$", re.MULTILINE | re.DOTALL)


@dataclass(frozen=True)
class Bug:
    """A switch of the reference node, and a seed with which the switch causes the anomaly."""

    switch: str
    anomaly: str
    seed: int
    # The flags of `eddy diagram` that select the messages which show the bug.
    diagram: str = ""


BUGS = {
    1: Bug("vote-counted-twice", "leader-without-votes", 1, "--from 3 --to 3.116 --types request_vote,vote --nodes n0,n2"),
    2: Bug("match-is-log-end", "committed-without-majority", 1, "--from 0.55 --to 0.565 --types append,appended"),
    3: Bug("longer-log-wins", "leader-lacks-committed", 1),
    4: Bug("always-truncates", "committed-without-majority", 1),
    5: Bug("vote-not-saved", "two-votes", 1),
    6: Bug("snapshot-has-current-term", "applied-differs", 1),
    7: Bug("local-read", "deposed-leader-answered", 1, "--limit 10"),
}
FIRST_STEP_WITH_FILES = 5


def simulate(step: int, schedule: str, folder: Path) -> str:
    """The output of the failing seed. `eddy challenge` would run the seed a second time to explain the failure."""
    listing = run(f"eddy challenge raft-{step} --list", folder).output
    command = re.search(rf"^{schedule}\t\d+\t(.*)", listing, re.MULTILINE)
    if not command:
        sys.exit(f"raft-{step} has no schedule {schedule}:\n{listing}")
    bug = BUGS[step]
    arguments = [str(REFERENCE), bug.switch, *(["{dir}"] if step >= FIRST_STEP_WITH_FILES else [])]
    return run(f"{command[1]} --seed {bug.seed} --bin python3 -- {shlex.join(arguments)}", folder).output


def check(step: int, chapter: Path, folder: Path, update: bool) -> str | None:
    """Returns what is wrong with the chapter, or None."""
    text = chapter.read_text()
    quote = QUOTE.search(text)
    if not quote:
        return "It quotes no failure."
    output = simulate(step, quote["schedule"], folder)
    explanation = re.search(rf"^FAILED  {BUGS[step].anomaly}:.*\n(?:  .*\n)*", output, re.MULTILINE)
    if not explanation:
        return f"{BUGS[step]} no longer causes its anomaly. Choose another seed. The run prints:\n{output}"
    if update:
        chapter.write_text(text[:quote.start("excerpt")] + shorten(explanation[0]) + text[quote.end("excerpt"):])
        image = shlex.quote(str(IMAGES / f"raft-{step}.svg"))
        result = run(f"eddy diagram latest {BUGS[step].diagram} -o {image}", folder)
        if result.code:
            return f"Its diagram cannot be drawn:\n{result.output}"
    elif not is_excerpt(quote["excerpt"], output):
        return f"It says:\n{quote['excerpt']}\nand the run prints:\n{output}"
    return None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("steps", nargs="*", type=int, help="default: all")
    parser.add_argument("--update", action="store_true", help="rewrite the excerpts and the diagrams")
    arguments = parser.parse_args()
    failed = False
    for step in arguments.steps or BUGS:
        chapter, = CHAPTERS.glob(f"{step}-*.md")
        with tempfile.TemporaryDirectory() as folder:
            if fault := check(step, chapter, Path(folder), arguments.update):
                print(f"{os.path.relpath(chapter)}: {fault}")
                failed = True
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
