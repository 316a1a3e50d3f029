#!/usr/bin/env python3
"""Generates docs/reference/cli.md from the --help of eddy and eddy-node, or checks that the page is up to date."""
import argparse
import difflib
import re
import subprocess
import sys
import textwrap

from documents import ROOT

PAGE = ROOT / "docs" / "reference" / "cli.md"
EXAMPLES = ROOT / "Tester" / "Tests" / "Scripts" / "Documents" / "cli-examples.md"
WIDTH = 120
INTRODUCTION = """\
# Command-line reference

`eddy COMMAND -h` prints the common flags, `--help` prints more, and `--help-hidden` prints all. Below, a flag that
several commands have is described once. Later examples use the results of earlier ones.

<!-- `make reference` generates this page from the help and Tester/Tests/Scripts/Documents/cli-examples.md. -->
"""
# The help's examples need the reader's files, and every command has these flags.
OMITTED_SECTIONS = ("Examples", "EXAMPLES")
OMITTED_TERMS = ("-h, --help", "--version")
# A flag, {dir}, a file pattern, an environment variable, or a quoted command.
CODE = re.compile(
    r"(?<![\w`-])(--[a-z][a-z-]*(?:=\S*[^\s.,]| '[^']+')?|--(?= )|-[a-z]\b|\{dir\}|\*\.jsonl|\$[\w/]+)"
    r"|(?<!\w)'([^']+)'(?!\w)"
)


def markdown(text: str) -> str:
    """A sentence of the help with its flags and commands as code, and other markup escaped."""
    parts = CODE.sub(lambda match: f"`{match[1] or match[2]}`", text).split("`")
    return "`".join(part if index % 2 else re.sub(r"([*<|~])", r"\\\1", part) for index, part in enumerate(parts))


def fill(text: str, indent: str = "") -> str:
    return textwrap.fill(text, WIDTH, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)


def entries(lines: list[str]) -> list[tuple[str, str]]:
    """The terms of a section with their descriptions, which follow on the same line or on indented lines."""
    found = re.findall(r"^  (\S.*?)(?:  +(.*))?$((?:\n {3,}.*)*)", "\n".join(lines), re.MULTILINE)
    return [(term, " ".join(f"{first} {rest}".split())) for term, first, rest in found if term not in OMITTED_TERMS]


def help_paragraphs(command: list[str]) -> list[str]:
    flag = "--help-hidden" if command[0] == "eddy" else "--help"
    return subprocess.run([*command, flag], capture_output=True, text=True, check=True).stdout.strip("\n").split("\n\n")


def bullets(rows: list[tuple[str, str]]) -> str:
    return "\n".join(fill(f"- `{term}`: {markdown(text)}", "  ") for term, text in rows)


def flag_names(terms: list[str]) -> str:
    return ", ".join(f"`{flag}`" for term in terms for flag in re.findall(r"--[\w-]+", term))


def example(name: str) -> str:
    """The tested example of a command."""
    sections = dict(re.findall(r"^## ([^\n]*)\n(.*?)(?=^## |\Z)", EXAMPLES.read_text(), re.MULTILINE | re.DOTALL))
    return sections[name].strip() if name in sections else sys.exit(f"{EXAMPLES.name} has no example of {name}.")


def adds_nothing(text: str, earlier: str) -> bool:
    """Whether a description is an earlier one with some words left out."""
    words = iter(re.findall(r"\w+", earlier))
    return all(word in words for word in re.findall(r"\w+", text))


def without_known_values(text: str, earlier: list[tuple[str, str]]) -> str:
    """A description without its list of values, if its own sentences or an earlier description have them all."""
    values = re.search(r"values: ([^;)]*)", text)
    if not values:
        return text
    for owner, description in earlier:
        if values[0] in description:
            return text.replace(values[0], f"values: as in '{owner}'")
    sentences = re.findall(r"[\w-]+", text[:values.start()])
    is_named = all(value in sentences for value in values[1].split(", "))
    return text.replace(f"{values[0]}; ", "").replace(f" ({values[0]})", "") if is_named else text


def describe(command: list[str], described: dict[str, list[tuple[str, str]]]) -> list[str]:
    """The Markdown blocks for a command and its subcommands.

    `described` maps each flag to the commands that have described it, with their descriptions. Later commands link to them.
    """
    name = " ".join(command)
    blocks, subcommands = [f"## {name}"], []
    shared: dict[str, list[str]] = {}
    for paragraph in help_paragraphs(command):
        first, *rest = paragraph.splitlines()
        title = first.removesuffix(":")
        if usage := re.fullmatch(r"usage: (.*)", " ".join(paragraph.split()), re.IGNORECASE):
            blocks += [f"Usage: `{usage[1]}`", example(name)]
        elif title in OMITTED_SECTIONS or re.match(r"Run '|Example: | ", first):
            continue
        elif first.endswith(":") and rest:
            rows = []
            for term, text in entries(rest):
                earlier = described.setdefault(term, []) if term.startswith("-") else []
                if owner := next((owner for owner, description in earlier if adds_nothing(text, description)), None):
                    shared.setdefault(owner, []).append(term)
                else:
                    rows.append((term, without_known_values(text, earlier)))
                    earlier.append((name, text))
            subcommands += [term for term, _ in rows if term[0].islower()]
            if rows:
                blocks += [f"**{title.capitalize() if title.isupper() else title}:**", bullets(rows)]
        else:
            # A last sentence with a colon introduces an omitted example.
            prose = re.sub(r" [A-Z][^.]*:$", "", " ".join(paragraph.split()).removeprefix("OVERVIEW: "))
            blocks.append(fill(markdown(prose)))
    for owner, terms in shared.items():
        blocks.append(fill(f"**As in [{owner}](#{owner.replace(' ', '-')}):** {flag_names(terms)}."))
    return blocks + [block for subcommand in subcommands for block in describe([*command, subcommand], described)]


def section_entries(command: list[str], title_ending: str) -> list[tuple[str, str]]:
    sections = [paragraph.splitlines() for paragraph in help_paragraphs(command)]
    return [row for title, *rest in sections if title.lower().endswith(title_ending) for row in entries(rest)]


def describe_daemon() -> list[str]:
    """The Markdown blocks for eddy-node: a table of its workloads, then each flag under the workloads that have it."""
    workloads = section_entries(["eddy-node"], "subcommands:")
    users: dict[tuple[str, str], list[str]] = {}
    for workload, _ in workloads:
        for row in section_entries(["eddy-node", workload], "options:"):
            users.setdefault(row, []).append(workload)
    groups: dict[str, list[tuple[str, str]]] = {}
    for row, names in users.items():
        groups.setdefault("all workloads" if len(names) == len(workloads) else ", ".join(names), []).append(row)
    overview = " ".join(help_paragraphs(["eddy-node"])[0].split()).removeprefix("OVERVIEW: ")
    table = ["| Workload | Purpose |", "| --- | --- |", *(f"| `{name}` | {markdown(text)} |" for name, text in workloads)]
    usage = "Usage: `eddy-node <workload> [options]`"
    blocks = ["## eddy-node", fill(markdown(overview)), usage, example("eddy-node"), "\n".join(table)]
    return blocks + [block for title, rows in groups.items() for block in (f"**Options of {title}:**", bullets(rows))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--update", action="store_true", help="write the page instead of checking it")
    page = "\n\n".join([INTRODUCTION.rstrip(), *describe(["eddy"], {}), *describe_daemon()]) + "\n"
    if parser.parse_args().update:
        PAGE.write_text(page)
    elif page != PAGE.read_text():
        sys.stdout.writelines(difflib.unified_diff(PAGE.read_text().splitlines(True), page.splitlines(True)))
        sys.exit(f"{PAGE.relative_to(ROOT)} does not match the help. Run `make reference`.")


if __name__ == "__main__":
    main()
