#!/usr/bin/env python3
"""Runs the commands of the documents, and checks their exit codes and the output that the documents quote.

Commands are the lines of ```sh blocks. A block without a language that follows at once is an excerpt of what the last of them
prints. Each document has a temporary folder that looks like a clone after `make build`, with the `eddy` of PATH. rules.py says
what is skipped or cut down; a command that it does not know fails. The tutorial has a test of its own, tutorial.py.
"""
import argparse
import json
import os
import re
import shutil
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import rules
from documents import BLOCK, CHAPTERS, ROOT, STOP, WHEELS, is_excerpt, run

# Documents at a time. Runs in real time mostly wait.
JOBS = 4
NOT_IN_A_CLONE = (".build", ".deps", "store")
# A file that the reader writes. The groups are its name and its text.
FILE = re.compile(r"^Write `([\w./-]+)`[^\n]*\n\n```\w+\n(.*?)^```", re.MULTILINE | re.DOTALL)
LINE = re.compile(r"(?:\\\n|.)+")
# A comment that says how its command ends.
EXIT_CODE = re.compile(r"\s# .*\bexits with (\d+)")


@dataclass(frozen=True)
class Command:
    """A command in one line, without its comment."""

    line: int
    text: str
    quoted: str | None
    code: int | None = None


@dataclass(frozen=True)
class Outcome:
    """What became of a command. With neither a reason to skip it nor a failure it has passed."""

    skipped: str | None = None
    failure: str | None = None


def all_documents() -> list[Path]:
    examples = [path for path in ROOT.glob("Examples/**/README.md") if ".build" not in path.relative_to(ROOT).parts]
    manual = [path for path in ROOT.glob("docs/**/*.md") if path.parent != CHAPTERS]
    benchmarks = [ROOT / "Benchmarks/README.md", ROOT / "Tester/Benchmarks/README.md"]
    return sorted({path.resolve() for path in [*ROOT.glob("*.md"), *benchmarks, *manual, *examples]})


def commands(text: str) -> Iterator[Command]:
    """The commands of a document, in order."""
    files = {file.end() for file in FILE.finditer(text)}
    for block in BLOCK.finditer(text):
        if block[1] not in ("sh", "bash", "shell", "console") or block.end() in files:
            continue
        rest = text[block.end():].lstrip("\n")
        following = BLOCK.match(rest)
        quoted = following[2] if following and following[1] == "" else None
        lines = [line for line in LINE.finditer(text, *block.span(2)) if line[0].strip()[:1] not in ("", "#")]
        for line in lines:
            words = re.sub(r"\s+# .*", "", re.sub(r" *\\\n *", " ", line[0])).strip()
            code = EXIT_CODE.search(line[0])
            number = text.count("\n", 0, line.start()) + 1
            command = Command(number, words, quoted if line is lines[-1] else None, int(code[1]) if code else None)
            yield command
            if command.quoted:
                yield from variations(command, rest.split("\n## ")[0])


def variations(command: Command, section: str) -> Iterator[Command]:
    """A paragraph "What if …" names flags, with each of which the section's command has the verdict that it quotes."""
    for paragraph in re.finditer(r"^What if .*`((?:Valid|Invalid|Unknown):[^`]*)`.*", section, re.MULTILINE):
        for flag in re.findall(r"`(--[^`]+)`", paragraph[0]):
            yield Command(command.line, f"{command.text} {flag}", paragraph[1])


def readers_files(document: Path) -> dict[str, str]:
    """The files that a reader has: each block after a paragraph "Write `NAME`", and what is graded."""
    text = document.read_text()
    files = dict(FILE.findall(text))
    if document.name == "grade-a-course.md":
        plan = next(json.loads(block[2]) for block in BLOCK.finditer(text) if block[1] == "json")
        # Challenge 3d starts 25 nodes.
        plan = json.loads(json.dumps(plan).replace('"3d"', '"3c"'))
        files["plan.json"] = json.dumps(plan | {"runs": 1})
        files |= dict.fromkeys(["node.py", "reference.py", "submissions/a/node.py"], "#!/bin/sh\nexec eddy-node broadcast\n")
    return files


def prepare(folder: Path, document: Path, programs: Path) -> None:
    """Copies what commands use of a clone, so that they change nothing in the real one."""
    shutil.copytree(ROOT / "Examples", folder / "Examples", symlinks=True, ignore=shutil.ignore_patterns(*NOT_IN_A_CLONE))
    shutil.copy(ROOT / "Makefile", folder)
    shutil.copytree(ROOT / "make", folder / "make")
    (folder / ".build").mkdir()
    (folder / ".build" / "release").symlink_to(programs)
    for name, content in readers_files(document).items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
        path.chmod(0o755)
    text = "\n".join(command.text for command in commands(document.read_text()))
    # A document may leave the installation of the example's SDK to the tutorial.
    if "Examples/Compose" in text and rules.PIP_INSTALL not in text and WHEELS.exists():
        run(f"{rules.PIP_INSTALL} --target .deps -r requirements.txt", folder / "Examples" / "Compose")


def check(command: Command, folder: Path, prelude: str) -> Outcome:
    if reason := rules.reason_to_skip(command.text) or rules.reason_to_skip(prelude):
        return Outcome(skipped=reason)
    if not rules.KNOWN.match(command.text):
        return Outcome(failure="rules.py has no rule for this command.")
    is_compose = "compose" in (prelude + command.text).lower()
    if command.quoted or command.code is not None:
        text = command.text + rules.SHORTCUTS.get(command.text, "")
    else:
        text = rules.cut_down(command.text, is_compose)
    result = run(prelude + text, folder)
    codes = rules.exit_codes(command.text, command.quoted) if command.code is None else {command.code}
    transcript = f"$ {text}\n{result.output}"
    if result.code not in codes:
        return Outcome(failure=f"The exit code is {result.code}, not {' or '.join(map(str, sorted(codes)))}:\n{transcript}")
    if command.quoted and not is_excerpt(command.quoted, result.output):
        return Outcome(failure=f"The document quotes:\n{command.quoted}\nwhich is not in the output:\n{transcript}")
    return Outcome()


def check_document(document: Path, programs: Path, verbose: bool) -> list[Outcome]:
    """Runs the commands one after another, and prints those that fail."""
    outcomes, prelude = [], ""
    if not any(commands(document.read_text())):
        return outcomes
    with tempfile.TemporaryDirectory(prefix="eddy-document-") as folder:
        prepare(Path(folder), document, programs)
        for command in commands(document.read_text()):
            start = time.monotonic()
            outcome = check(command, Path(folder), prelude)
            outcomes.append(outcome)
            # Each command has a shell of its own.
            if re.fullmatch(r"(cd|export) \S+", command.text):
                prelude += command.text + "\n"
            place = f"{os.path.relpath(document)}:{command.line}: {command.text}"
            if outcome.failure:
                print(f"Failed: {place}\n{outcome.failure}", flush=True)
            elif verbose:
                print("Skipped:" if outcome.skipped else f"{time.monotonic() - start:.1f} s:", place, flush=True)
    return outcomes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("documents", nargs="*", type=Path, help="default: all")
    parser.add_argument("--verbose", action="store_true", help="print each command with its time")
    arguments = parser.parse_args()
    programs = Path(shutil.which("eddy") or sys.exit("eddy is not on PATH")).absolute().parent
    with ThreadPoolExecutor(JOBS) as pool:
        results = pool.map(lambda path: check_document(path, programs, arguments.verbose), arguments.documents or all_documents())
        try:
            outcomes = [outcome for result in results for outcome in result]
        finally:
            STOP.set()
    skipped = Counter(outcome.skipped for outcome in outcomes if outcome.skipped)
    failed = sum(outcome.failure is not None for outcome in outcomes)
    for reason, count in skipped.most_common():
        print(f"{count} skipped: {reason}")
    print(f"{len(outcomes)} commands: {outcomes.count(Outcome())} passed, {skipped.total()} skipped, {failed} failed")
    sys.exit(1 if failed or not outcomes else 0)


if __name__ == "__main__":
    main()
