"""Prints the table of verdicts, as real processes give it: table.py [START...]

It runs the `eddy` on PATH. `make verdict-tests` compares the output with table.txt.
"""

import itertools
import json
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

HEADING = """\
# The exit code of each way to end and to start a test, in each mode. `seeds` says whether all of the seeds 1..4 end that
# way, or only seed 1. `run`, `replay`, `check` and `junit` are those of seed 1, and `shards` is `eddy summary`.
start    ending     seeds known run sweep shards junit replay check"""

TEST_ENDINGS = ["pass", "failure", "crash", "hang", "deadlock"]
# The server fails. The test passes beside it, fails beside it, or waits for it. Without a restart policy, that is an abort.
SERVER_ENDINGS = ["loop", "loop+fail", "start-loop", "abort"]
# The name of the test's failure.
NAMES = {
    "workload": "crashed",
    "bin": "service n0",
    "job": "service test",
    "until": "service test",
    "run": "command actor in test",
    "test": "command serial_driver_a in test",
    "suite": "command actor in test",
}


def write_project(directory, start, ending, boots):
    """Returns the flags that start the test."""
    own = ending if ending in TEST_ENDINGS else "failure" if ending == "loop+fail" else "pass"
    if start in ("workload", "bin"):
        load = ["-w", "unique-ids", "--rate", "10"] if start == "workload" else ["--check", "none"]
        role = "node" if start == "workload" else "test"
        return [*load, "--node-count", "1", "--time-limit", "20", "--bin", "app/actor", role, own, *boots]
    command = shlex.join(["/app/actor", "client", own, *boots])
    test = {"command": command if start in ("job", "until") else "sleep infinity", "volumes": ["./app:/app:ro"]}
    db = {
        "command": ["/app/actor", "server", "failure" if ending in SERVER_ENDINGS else "pass", *boots],
        "restart": "no" if ending == "abort" else "always",
        "volumes": [*test["volumes"], "data:/data"],
    }
    if ending in ("start-loop", "abort"):
        db["healthcheck"] = {"test": ["CMD", "true"], "interval": "1s"}
        test["depends_on"] = {"db": {"condition": "service_healthy"}}
    (directory / "compose.yaml").write_text(json.dumps({"services": {"test": test, "db": db}, "volumes": {"data": {}}}))
    driver = directory / "test/serial_driver_a"
    driver.write_text(f"#!/bin/sh\nexec {command}\n")
    driver.chmod(0o755)
    if start == "suite":
        return ["--suite", f"test: {command}"]
    flags = {"job": [], "until": ["--until", "test"], "run": ["--run", f"test: {command}"], "test": ["--test", "test:test"]}
    return ["compose.yaml", "--time-limit", "3", *flags[start]]


def eddy(directory, *words):
    return subprocess.run(["eddy", *words], cwd=directory, capture_output=True, text=True, timeout=300, check=False)


def cells(directory, flags):
    def simulate(*more):
        return eddy(directory, "simulate", "--no-reruns", "--jobs", "1", *more, *flags).returncode

    run = simulate("--seed", "1", "--junit", "run.xml")
    report = (directory / "run.xml").read_text()
    junit = "fail" if "<failure" in report else "error" if "<error" in report else "pass"
    check = eddy(directory, "check", "store/latest").returncode
    replay = eddy(directory, "replay").returncode
    files = [directory / f"{part}.jsonl" for part in (1, 2)]
    for file in files:
        file.unlink(missing_ok=True)
        simulate("--seeds", "1..4", "--part", f"{file.stem}/2", "--findings", file.name)
    # A suite that fails without faults starts no sweep.
    shards = eddy(directory, "summary", *files).returncode if files[0].exists() else "-"
    return f"{run:<3} {simulate('--seeds', '1..4'):<5} {shards:<6} {junit:<5} {replay:<6} {check}"


def rows(directory, start):
    flags = write_project(directory, start, "pass", [])
    boots = set(re.findall(r"boot (\S+)", eddy(directory, "simulate", "--seed", "1", "--log-stderr", *flags).stderr))
    endings = TEST_ENDINGS + ([] if start in ("workload", "bin") else SERVER_ENDINGS)
    for ending, seeds, known in itertools.product(endings, ["all", "one"], ["no", "yes"]):
        # The seeds of a suite differ only in their faults.
        if seeds == "one" and (ending == "pass" or start == "suite"):
            continue
        flags = write_project(directory, start, ending, sorted(boots) if seeds == "one" else [])
        name = {"loop": "service db", "start-loop": "service db", "abort": "not started"}.get(ending, NAMES[start])
        entry = ["--known-failure", name] if known == "yes" else []
        yield f"{start:<8} {ending:<10} {seeds:<5} {known:<5} {cells(directory, entry + flags)}"


def main():
    print(HEADING)
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "app").mkdir()
        (directory / "test").mkdir()
        subprocess.run(["cc", "-pthread", Path(__file__).with_name("actor.c"), "-o", directory / "app/actor"], check=True)
        for start in sys.argv[1:] or NAMES:
            for row in rows(directory, start):
                print(row, flush=True)


if __name__ == "__main__":
    main()
