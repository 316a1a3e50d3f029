"""The page Tester/Benchmarks/Bugs/Results/search.md, to which several programs add a section each."""

import re

from common import DOCUMENTS

PAGE = DOCUMENTS / "search.md"


def write_section(title: str, lines: list[str]) -> None:
    """Replaces the section of this title, or adds it at the end."""
    text = re.sub(rf"\n## {re.escape(title)}\n.*?(?=\n## |\Z)", "", PAGE.read_text(), flags=re.DOTALL)
    PAGE.write_text("\n".join([text.rstrip("\n"), "", f"## {title}", "", *lines]) + "\n")
