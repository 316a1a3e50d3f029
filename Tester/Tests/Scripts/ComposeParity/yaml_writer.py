"""Writes YAML in a random mix of styles: block and flow collections, quoting, tags, anchors and merge keys."""

import json
import re
from dataclasses import dataclass
from random import Random
from typing import Any


@dataclass
class Prefixed:
    """A value that follows a tag, such as `!reset`, or an anchor, such as `&base`."""

    prefix: str
    value: Any


@dataclass
class Alias:
    """A reference to an anchor."""

    name: str


def document(random: Random, fields: dict[str, Any]) -> str:
    """Returns the text of a YAML file with these top-level fields."""
    return "".join(f"{key}:{block(random, value, '  ')}" for key, value in fields.items())


def block(random: Random, value: Any, indent: str) -> str:
    """Returns the text that follows a key's colon or a list's dash, including the final newline."""
    if isinstance(value, Prefixed):
        return f" {value.prefix}{block(random, value.value, indent)}"
    if value is None:
        return random.choice(["\n", "\n", " null\n", " ~\n"])
    if isinstance(value, (dict, list)) and value and (len(indent) <= 4 or random.random() < 0.6):
        if isinstance(value, dict):
            return "\n" + "".join(f"{indent}{key}:{block(random, item, indent + '  ')}" for key, item in value.items())
        return "\n" + "".join(f"{indent}-{block(random, item, indent + '  ')}" for item in value)
    if isinstance(value, str) and value[:1].isalpha() and random.random() < (0.7 if "\n" in value else 0.05):
        header = random.choice(["|", "|-", ">", ">-"] if " " in value and "=" not in value else ["|-", ">-"])
        if header.endswith("-") or "\n" in value:
            return f" {header}\n" + "".join(f"{indent}{line}\n" for line in value.split("\n"))
    comment = " # comment" if random.random() < 0.03 else ""
    return f" {flow(random, value, nested=False)}{comment}\n"


def flow(random: Random, value: Any, nested: bool = True) -> str:
    """Returns a value on one line. `nested` is true inside brackets or braces."""
    if isinstance(value, Prefixed):
        return f"{value.prefix} {flow(random, value.value)}"
    if isinstance(value, Alias):
        return f"*{value.name}"
    if isinstance(value, list):
        return "[" + ", ".join(flow(random, item) for item in value) + "]"
    if isinstance(value, dict):
        entries = [
            key + random.choice([":", ":", ": ", ": null", ""]) if item is None else f"{key}: {flow(random, item)}"
            for key, item in value.items()
        ]
        return "{" + ", ".join(entries) + "}"
    if isinstance(value, str) and "\n" not in value:
        if can_be_plain(value, nested) and random.random() < 0.75:
            return value
        if random.random() < 0.5:
            return "'" + value.replace("'", "''") + "'"
    return json.dumps(value, ensure_ascii=False)


def can_be_plain(text: str, nested: bool) -> bool:
    """Returns whether YAML reads the text as the same string without quotes."""
    if nested and re.search(r"[][{},?]", text):
        return False
    return bool(re.match(r"[A-Za-z$/]|\.\.?/|~/", text)) and not re.search(r": | #|\t|[: ]$|^(true|false|null)$", text)
