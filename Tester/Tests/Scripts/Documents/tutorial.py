#!/usr/bin/env python3
"""Follows the tutorial in docs/tutorials/maelstrom: writes its programs, runs its commands, and compares their output.

A ```python NAME block is a program, and a ```sh block holds commands. The next block without a language is their output, in
which […] stands for any text. All chapters share one directory. --update replaces each quoted output that no longer matches
with the whole current output, which you can then shorten with gaps.
"""
import os
import re
import sys
import tempfile
import textwrap
from pathlib import Path

from documents import BLOCK, CHAPTERS, GAP, is_whole, run

# Lines that --update replaces with a gap: they differ between runs or machines, or they repeat the command.
VOLATILE = re.compile(r"Testing |(replay|digest|Page|Log|depends on|reproducible|Seed|seed \d+): |.*/\d{8}T\d{6}")
WIDTH = 118


def shorten(output: str) -> str:
    """The output as a document shows it."""
    lines: list[str] = []
    for line in output.strip("\n").splitlines():
        if not line.strip():
            lines.append("")
        elif not VOLATILE.match(line):
            indent = " " * (len(line) - len(line.lstrip()))
            lines += textwrap.wrap(
                line, WIDTH, subsequent_indent=indent + "  ", break_long_words=False, break_on_hyphens=False)
        elif lines[-1:] != [GAP]:
            lines.append(GAP)
    return "\n".join(lines) + "\n"


def check(text: str, folder: Path, update: bool) -> tuple[str, list[str]]:
    """Returns the chapter's text, updated, and what differs from it."""
    output, parts, place, faults = None, [], 0, []
    for block in BLOCK.finditer(text):
        language, body = block[1], block[2]
        if language.startswith("python "):
            Path(folder, language.removeprefix("python ")).write_text(body)
        elif language == "sh":
            output = run(body, folder).output
        elif language == "" and output is not None:
            if not is_whole(body, output):
                faults.append(f"It says:\n{body}\nand the commands print:\n{output}")
                if update:
                    parts += [text[place:block.start(2)], shorten(output)]
                    place = block.end(2)
            output = None
    return "".join(parts) + text[place:], faults


def main() -> None:
    update = sys.argv[1:] == ["--update"]
    count = 0
    with tempfile.TemporaryDirectory() as folder:
        for chapter in sorted(CHAPTERS.glob("[0-9]*.md")):
            text, faults = check(chapter.read_text(), Path(folder), update)
            if update:
                chapter.write_text(text)
            for fault in faults:
                print(f"{os.path.relpath(chapter)}: {fault}")
            count += len(faults)
    sys.exit(1 if count and not update else 0)


if __name__ == "__main__":
    main()
