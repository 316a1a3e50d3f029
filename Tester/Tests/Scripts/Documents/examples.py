#!/usr/bin/env python3
"""Checks that each section of the reference has an example that `make doc-tests` runs."""
import argparse
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import rules
from commands import commands
from documents import BLOCK, ROOT

HEADING = re.compile(r"^##+ (.*)\n", re.MULTILINE)
# exchanges.py sends the messages in the JSON blocks of this page to eddy-node.
MESSAGES = "workloads.md"


def sections(text: str) -> Iterator[tuple[str, str]]:
    """Each heading with the text up to the next one. A heading that only groups other headings is left out."""
    blocks = [range(*block.span()) for block in BLOCK.finditer(text)]
    headings = [heading for heading in HEADING.finditer(text) if not any(heading.start() in block for block in blocks)]
    for heading, end in zip(headings, [heading.start() for heading in headings[1:]] + [len(text)], strict=False):
        if body := text[heading.end():end].strip():
            yield heading[1], body


def has_example(page: Path, body: str) -> bool:
    if page.name == MESSAGES and any(block[1] == "json" for block in BLOCK.finditer(body)):
        return True
    return any(not any(re.match(beginning, command.text) for beginning in rules.NEVER) for command in commands(body))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pages", nargs="*", type=Path, help="default: all of docs/reference")
    pages = parser.parse_args().pages or sorted(ROOT.glob("docs/reference/*.md"))
    found = [(page, heading, has_example(page, body)) for page in pages for heading, body in sections(page.read_text())]
    missing = [(page, heading) for page, heading, is_shown in found if not is_shown]
    for page, heading in missing:
        print(f"{os.path.relpath(page)}: no example under the heading: {heading}")
    print(f"{len(found)} sections: {len(missing)} without an example")
    sys.exit(1 if missing or not found else 0)


if __name__ == "__main__":
    main()
