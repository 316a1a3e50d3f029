"""Tests the cells of checks.txt: checks.py [--print] [CHECK:KIND...]

It runs the `eddy` on PATH, and prints the cells that differ. CHECK and KIND may contain wildcards. With --print, it
prints the table as it finds it instead.
"""

import json
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from fnmatch import fnmatch
from functools import cache
from pathlib import Path

HERE = Path(__file__).resolve().parent
UNKNOWN, REJECTED, ABORTED = 2, 254, 255


@dataclass(frozen=True)
class Case:
    """One run: what actor.c does, and the flags. VICTIM stands for a node or service, and DISK for its data directory."""

    ending: str = "pass"
    flags: str = ""
    sanitizer: str = ""
    has_disk: bool = False
    # The flags for the built-in nodes, if they need others.
    of_built_in: str = ""


@dataclass(frozen=True)
class Check:
    wrong: Case
    right: Case
    # A regular expression for the output of the wrong case, so that it cannot fail for another reason.
    sign: str


# The checks


def assertion(kind, condition, must_hit=True, hit=True, **more):
    fields = {"assert_type": kind, "must_hit": must_hit, "hit": hit, "condition": condition, "message": "the claim"}
    return json.dumps({"antithesis_assert": {**fields, "id": f"{kind} {must_hit}", **more}})


def operations(result):
    """A write of 1 to a register, and a read with this result."""
    lines = [("invoke", "write", 1), ("ok", "write", 1), ("invoke", "read", None), ("ok", "read", result)]
    fields = [{"process": 0, "type": kind, "f": name, "value": value} for kind, name, value in lines]
    return "".join(json.dumps({"eddy_operation": line}) + "|" for line in fields)


FALSE, TRUE = assertion("always", False), assertion("always", True)
PASSING = "|".join(
    [
        TRUE,
        assertion("always", True, must_hit=False),
        assertion("sometimes", False),
        assertion("sometimes", True),
        assertion("reachability", True),
        assertion("reachability", False, must_hit=False, hit=False),
    ]
)
FAILED = 'ssertion "the claim"'
HANG = "still running|deadlock|imeout|timed out|[Nn]othing was checked|did not answer|no repl|unresponsive"
SWEEP = "--seeds 1..2 --require-seen"
TOTAL = "--availability total"
TRANSACTIONS = "-w txn-rw-register --key-count 1 --latency 400"
STATE = "role=follower vote=- term="
KILL, POWER_LOSS = "--fault 'kill VICTIM 1.5..1.7'", "--fault 'power-loss VICTIM 1.5..1.7'"


def written(channel, wrong, right=PASSING + "|", sign=FAILED, flags=""):
    return Check(Case(f"{channel}:{wrong}", flags), Case(f"{channel}:{right}", flags), sign)


def recorded(channel):
    return written(channel, operations(2), operations(1), "nonlinearizable", "--check register")


def sanitized(sanitizer, ending, sign):
    return Check(Case(ending, sanitizer=sanitizer), Case(sanitizer=sanitizer), sign)


CHECKS = {
    "always/file": written("file", FALSE + "|"),
    "always/stdout": written("stdout", FALSE + "|"),
    "always/stderr": written("stderr", FALSE + "|"),
    "always/library": written("library", FALSE + "|"),
    "always-or-unreachable": written("stderr", assertion("always", False, must_hit=False) + "|"),
    "unreachable": written("stderr", assertion("reachability", False, must_hit=False) + "|"),
    "sometimes": written("stderr", assertion("sometimes", False) + "|", sign="never seen", flags=SWEEP),
    "reachable": written("stderr", assertion("reachability", True, hit=False) + "|", sign="never seen", flags=SWEEP),
    "line/bom-crlf": written("stderr", f"\ufeff{FALSE}\r|", f"\ufeff{TRUE}\r|"),
    "line/no-newline": written("stderr", FALSE, TRUE),
    "line/long": written("stderr", assertion("always", False, details="*") + "|"),
    "line/prefix": written("stderr", f"..{FALSE}|", f"..{TRUE}|", f"{FAILED}|after other text"),
    # A suite gets to this line only without faults.
    "line/malformed": Check(Case(f"+stderr:{FALSE[:-9]}|"), Case(f"stderr:{PASSING}|"), "could not read|malformed"),
    "operations/file": recorded("file"),
    "operations/stdout": recorded("stdout"),
    "operations/stderr": recorded("stderr"),
    "operations/library": recorded("library"),
    "workload": Check(
        Case("repeat", "-w unique-ids", of_built_in=f"{TRANSACTIONS} --consistency-models serializable"),
        Case("pass", "-w unique-ids", of_built_in=TRANSACTIONS),
        "Invalid: .*(duplicate|anomal)",
    ),
    "availability": Check(
        Case("errors", TOTAL, of_built_in=f"{TOTAL} --fault 'kill n0 0..'"), Case("pass", TOTAL), "FAILED  unavailable"
    ),
    "raft": written("stderr", f"{STATE}2|{STATE}1|", f"{STATE}2|", "term-went-back"),
    "exit": Check(Case("failure"), Case(), "(code|status) 1"),
    "crash": Check(Case("crash"), Case(), "SIGABRT|status -6"),
    "hang": Check(Case("hang"), Case(), HANG),
    "deadlock": Check(Case("deadlock"), Case(), HANG),
    "liveness": Check(Case("hang", "--liveness 5"), Case("pass", "--liveness 5"), HANG),
    "sanitizer/address": sanitized("address", "overflow", "AddressSanitizer"),
    "sanitizer/thread": sanitized("thread", "race", "ThreadSanitizer"),
    "fault/too-late": Check(Case(flags="--fault 'kill VICTIM 900..901'"), Case(flags=KILL), "never started"),
    "fault/lost-write": Check(
        Case("write=DISK", POWER_LOSS, has_disk=True), Case("sync=DISK", POWER_LOSS, has_disk=True), "SIGABRT|status -6"
    ),
    "fault/unused-disk": Check(
        Case("sync=.", POWER_LOSS, has_disk=True), Case("sync=DISK", POWER_LOSS, has_disk=True), "had no effect"
    ),
    "fault/no-disk": Check(Case("write=.", POWER_LOSS), Case("write=.", POWER_LOSS + " --no-disk"), "simulated disk"),
}


# The kinds of test


@cache
def actor(root, sanitizer):
    path = root / f"actor-{sanitizer or 'plain'}/actor"
    path.parent.mkdir()
    flags = [f"-fsanitize={sanitizer}"] if sanitizer else []
    subprocess.run(["cc", "-pthread", *flags, HERE / "actor.c", "-o", path, "-ldl"], check=True)
    return path


def maelstrom_command(kind, case, program):
    is_real = kind.endswith("-rt")
    flags = (case.of_built_in if kind.startswith("built-in") else "") or case.flags
    # With 40 clients, a slow machine cannot make a run skip operations.
    load = "--rate 100 --time-limit 0.3 --concurrency 40 --init-timeout 300" if is_real else "--rate 5 --time-limit 4"
    if is_real:
        flags = flags.replace("1.5..1.7", "0.1..0.2")
    words = [
        "test" if is_real else "simulate",
        "-w",
        "unique-ids",
        *shlex.split(f"{load} {flags}".replace("VICTIM", "n0")),
    ]
    if kind.startswith("built-in"):
        return [*words, "--node-count", "2"]
    words += ["--node-count", "1", "--bin"]
    if kind.startswith("adapter"):
        return [*words, HERE / "adapter.py", "--", "{dir}", program, case.ending.replace("DISK", "{dir}")]
    return [*words, program, "--", "node", on_disk(case)]


def on_disk(case):
    """The ending for --bin. Only an argument with {dir} gives a program a disk."""
    return case.ending.replace("DISK", "{dir}") + ",{dir}" if case.has_disk else case.ending


def compose_command(kind, case, program, directory):
    # A fault hits the server.
    is_of_server = kind.endswith("server") or "VICTIM" in case.flags
    ending = case.ending.replace("DISK", "/data")
    command = shlex.join(["/app/actor", "caller", "pass" if is_of_server else ending])
    mount = f"{program.parent}:/app:ro"
    test = {"command": command if kind in ("job", "until") else "sleep infinity", "volumes": [mount]}
    db = {
        "command": ["/app/actor", "responder", ending if is_of_server else "pass"],
        "volumes": [mount, *(["data:/data"] if case.has_disk else [])],
    }
    (directory / "compose.yaml").write_text(json.dumps({"services": {"test": test, "db": db}, "volumes": {"data": {}}}))
    driver = directory / "test/singleton_driver_a"
    driver.parent.mkdir()
    driver.write_text(f"#!/bin/sh\nexec {command}\n")
    driver.chmod(0o755)
    if kind.startswith("suite"):
        return ["--suite", f"test: {command}", *([] if "--seeds" in case.flags else ["--seeds", "0..1"])]
    start = {"job": [], "until": ["--until", "test"], "command": ["--test", "test:test"]}
    return ["compose.yaml", "--time-limit", "5", *start.get(kind, ["--run", f"test: {command}"])]


def command(kind, case, program, directory):
    """Writes the files of a run, and returns the arguments of eddy."""
    if kind.startswith(("built-in", "node", "adapter")):
        words = maelstrom_command(kind, case, program)
        return [words[0], *(["--seed", "1"] if "--seeds" not in case.flags else []), *words[1:]]
    flags = shlex.split(case.flags.replace("VICTIM", {"bin": "n0", "host": "host"}.get(kind, "db")))
    if kind in ("bin", "log") and "--check" not in flags:
        flags += ["--check", "none"]
    if kind == "log":
        with (directory / "run.log").open("w") as log:
            variables = {"ANTITHESIS_SDK_LOCAL_OUTPUT": "/dev/stdout"}
            subprocess.run([program, "once", case.ending], stdout=log, stderr=log, env=variables, check=False)
        return ["check", "run.log", *flags]
    if kind == "bin":
        target = ["--node-count", "1", "--time-limit", "5", "--bin", program, "--", "loner", on_disk(case)]
    elif kind == "host":
        target = ["--run", shlex.join([str(program), "loner", case.ending])]
    else:
        target = compose_command(kind, case, program, directory)
    return ["simulate", *flags, *target]


# The table


@dataclass(frozen=True)
class Outcome:
    code: int
    text: str
    # The exit code of `eddy check` for the stored run, if there is a single one.
    stored: int | None


@cache
def run(root, kind, case):
    directory = Path(tempfile.mkdtemp(dir=root))

    def eddy(*words):
        return subprocess.run(
            ["eddy", *words],
            cwd=directory,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=300,
            check=False,
        )

    words = command(kind, case, actor(root, case.sanitizer), directory)
    if words[0] == "simulate":
        words[1:1] = ["--no-reruns", "--jobs", "1"]
    result = eddy(*words)
    is_stored = kind != "log" and "--seeds" not in case.flags and (directory / "store/latest").exists()
    text = f"$ eddy {shlex.join(map(str, words))}\n{result.stdout}"
    return Outcome(result.returncode, text, eddy("check", "store/latest").returncode if is_stored else None)


def cell(root, name, kind, reasons):
    """Returns the entry that describes the outcomes, and their output."""
    check = CHECKS[name]
    wrong, right = run(root, kind, check.wrong), run(root, kind, check.right)
    # The replay command repeats the program's arguments.
    printed = re.sub(r"(?m)^(\$ eddy|replay:).*", "", wrong.text)
    entry = str(wrong.code) if re.search(check.sign, printed) else f"{wrong.code}?"
    reason = next((letter for letter, text in reasons.items() if text in right.text), None)
    if reason and wrong.code in (UNKNOWN, REJECTED, ABORTED) and right.code in (UNKNOWN, REJECTED, ABORTED):
        entry = reason
    elif right.code != 0:
        entry += f"/{right.code}"
    for outcome in wrong, right:
        if outcome.stored not in (None, UNKNOWN if outcome.code == ABORTED else outcome.code):
            entry += f"!{outcome.stored}"
    return entry, wrong.text + right.text


def read_table():
    """Returns the entries by check and kind, and the reasons by their letters."""
    text = (HERE / "checks.txt").read_text()
    heading, *rows = [line.split() for line in text.splitlines() if line and not re.match(r"#|[A-Z]:", line)]
    assert [row[0] for row in rows] == list(CHECKS), "checks.txt needs one row for each check"
    entries = {(row[0], kind): entry for row in rows for kind, entry in zip(heading[1:], row[1:], strict=True)}
    return entries, dict(re.findall(r"(?m)^([A-Z]): (.*)", text))


def main():
    entries, reasons = read_table()
    patterns = [word for word in sys.argv[1:] if word != "--print"] or ["*"]
    selected = [
        key for key, entry in entries.items() if entry != "-" and any(fnmatch(":".join(key), word) for word in patterns)
    ]
    assert selected, "no cell is selected"
    with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(4) as pool:
        root = Path(name)
        for sanitizer in {CHECKS[check].wrong.sanitizer for check, _ in selected}:
            actor(root, sanitizer)
        # Cells of one kind share runs, and cells in real time mostly wait.
        selected.sort(key=lambda key: not key[1].endswith("-rt"))
        found = dict(zip(selected, pool.map(lambda key: cell(root, *key, reasons), selected), strict=True))
    if "--print" in sys.argv:
        kinds = list(dict.fromkeys(kind for _, kind in entries))
        print(f"{'check':<21}", *kinds)
        for check in CHECKS:
            row = [f"{found.get((check, kind), [entries[check, kind]])[0]:<{len(kind)}}" for kind in kinds]
            print(" ".join([f"{check:<21}", *row]).rstrip())
        return
    differences = [key for key in selected if found[key][0] != entries[key]]
    for key in differences:
        print(f"{':'.join(key)} is {found[key][0]}, not {entries[key]}\n{found[key][1]}")
    sys.exit(1 if differences else 0)


if __name__ == "__main__":
    main()
