"""Checks a stored run, and compares it with its replay."""

import json
import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

SECONDS = 20
# A line of the probe with a fact that Eddy does not control.
HOST_FACT = re.compile(r"\S+ probe host ([^:]+):")
NAMED_CPU = re.compile(r"The likely reason is the CPU.*")


@dataclass
class Run:
    digest: str
    verdict: str
    log: list[str]
    output: str


@dataclass
class Cell:
    text: str
    passes: bool
    detail: str = ""


def load(store: Path) -> Run | Cell:
    """Returns the run in a results directory, or why it proves nothing."""
    output, run = store.with_suffix(".txt"), store / "latest"

    def unusable(reason: str) -> Cell:
        return Cell(reason, False, f"See {output}.")

    try:
        inputs, options, results = (json.loads((run / f"{name}.json").read_text()) for name in ("replay", "options", "results"))
        lines = [json.loads(line) for line in (run / "logs.jsonl").read_bytes().splitlines()]
        text = output.read_text(errors="replace")
    except (OSError, ValueError):
        return unusable("missing")
    if "aborted" in options or "interrupted" in inputs:
        return unusable("aborted")
    if inputs["end"] < SECONDS * 10**9:
        return unusable("too short")
    if not any(item["kind"] == "fault" and item["count"] > 0 for item in results["evidence"]["items"]):
        return unusable("no fault")
    verdict = {True: "Valid", False: "Invalid"}.get(results["valid?"], "Unknown")
    return Run(inputs["digest"], verdict, [f"{line['time']} {line['node']} {line['text']}" for line in lines], text)


def compare(project: str, original: Run, replay: Run) -> Cell:
    removed, added = Counter(original.log) - Counter(replay.log), Counter(replay.log) - Counter(original.log)
    limits = sorted({fact[1] for line in added if (fact := HOST_FACT.match(line))})
    before, after = ([line for line in lines if not HOST_FACT.match(line)] for lines in (removed, added))
    detail = "\n".join([f"- {line}" for line in before[:5]] + [f"+ {line}" for line in after[:5]])
    if replay.digest != original.digest:
        # The JVM acts on cpuid, which Eddy can trap only on some CPUs.
        if project == "java" and (reason := NAMED_CPU.search(replay.output)):
            return Cell("digest differs; Eddy names the CPU", True, f"{reason[0]}\n{detail}")
        return Cell("digest differs", False, detail)
    if replay.verdict != original.verdict:
        return Cell(f"same digest, but {replay.verdict}", False, detail)
    if replay.log == original.log:
        return Cell("same digest and log", True)
    if limits and not detail:
        return Cell("same digest; known limits", True, f"These facts follow the machine: {', '.join(limits)}.")
    return Cell("same digest; log differs", project != "probe", detail)
