#!/usr/bin/env python3
"""Checks docs/reference/schemas against the files of a few short tests, with the `eddy` of PATH.

Each file must be valid, and each top-level field that a schema describes must appear in one of them.
It needs the module jsonschema, so run it with .build/python/bin/python.
"""
import json
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from documents import ROOT, run
from jsonschema import Draft202012Validator  # type: ignore[import-untyped]

SCHEMAS = ROOT / "docs" / "reference" / "schemas"
ASSERTION = {"assert_type": "always", "must_hit": True, "hit": True, "condition": True, "id": "a", "details": {"sum": 1}}
FILES = {
    "ok.jsonl": '{"type":"invoke","f":"write","value":1,"process":0}\n{"type":"ok","process":0}\n'
    '{"type":"invoke","f":"read","process":0}\n{"type":"ok","value":1,"process":0}\n',
    "reports.jsonl": f"{json.dumps({'antithesis_assert': ASSERTION})}\n" * 200 + '{"elected": {"term": 2}}\n',
    "crash.py": "def refund():\n    raise KeyError\nrefund()\n",
    # A node that stops answering, or crashes.
    "tired.py": """#!/usr/bin/env python3
import json, os, sys
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"] | {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    if count < 5:
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
    elif "CRASH" in os.environ:
        sys.exit(3)
""",
    "abort.py": "import os\nos.abort()\n",
    "deadlock.py": "import threading\nthreading.Event().wait()\n",
    # A node that gets outdated answers from a Maelstrom service.
    "stale.py": """#!/usr/bin/env python3
import json, sys
for number in range(40):
    body = {"type": "read" if number % 2 else "write", "key": 0, "value": number, "msg_id": number}
    print(json.dumps({"src": "n0", "dest": "lww-kv", "body": body}), flush=True)
sys.stdin.read()
""",
    # A node that fails an assertion before it exits.
    "node.sh": "#!/bin/sh\n"
    f"echo '{json.dumps({'antithesis_assert': ASSERTION | {'condition': False}})}' >&2\nexit 3\n",
    "sites/compose.yaml": "services: {db: {command: sh -c 'echo 1 >/data/a; sync /data/a; sleep 999', volumes: [/data]}}\n",
    # A suite that ignores a lost reply, so that the sweep adds seeds.
    "careless/compose.yaml": "services: {db: {command: python3 /app/db.py, volumes: ['.:/app:ro'], ports: ['6379:6379']}}\n",
    "careless/db.py": r"""import socket
server = socket.create_server(("", 6379))
while True:
    with server.accept()[0] as client:
        if client.recv(99):
            client.send(b"+OK\r\n")
""",
    "careless/suite.py": r"""import contextlib, socket
with contextlib.suppress(OSError), socket.create_connection(("localhost", 6379), 1) as db:
    db.send(b"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n")
    db.recv(99)
""",
}
# Each test has a directory, and a command. A sweep also writes a findings file.
TESTS = [
    (".", "eddy simulate -w broadcast --time-limit 3 --fault 'kill n1 1..2' --seeds 1..1"),
    (".", "eddy simulate -w broadcast --time-limit 3 --fault 'kill n1 1..' --no-heal --liveness 1"),
    (".", "eddy simulate -w broadcast --time-limit 3 --fault 'kill n1 8..9' --seeds 1..1"),
    (".", "eddy simulate -w echo --time-limit 1 --node-count 1 --nemesis loss --seeds 1..1"),
    # The budget ends before a seed can start, however fast the machine is.
    (".", "eddy simulate -w echo --seeds 1..2 --budget 1ns"),
    (".", "eddy simulate -w echo --bin ./stale.py --node-count 1"),
    (".", "eddy simulate -w echo --bin ./tired.py --node-count 1 --time-limit 30 --seeds 1..1"),
    (".", "eddy simulate -w echo --bin ./tired.py --node-count 1 --fault 'pause n0 0..0.1' --env CRASH=1"),
    (".", "eddy simulate -w lin-kv --time-limit 1 --bin Examples/Raft/node.py --node-count 1"),
    (".", "eddy simulate -w broadcast --bin Examples/BuggyNodes/flood.py --node-count 3 --rate 2 --time-limit 4 --latency 100"
     " --nemesis partition --partitions one --nemesis-interval 2 --seed 37"),
    (".", "eddy simulate -w echo --bin ./node.sh --node-count 1 --seeds 1..1"),
    (".", "eddy check --check register ok.jsonl"),
    (".", "eddy simulate --run 'cat reports.jsonl >>$ANTITHESIS_SDK_LOCAL_OUTPUT'"),
    (".", "eddy simulate --run 'python3 crash.py' --no-reruns"),
    (".", "eddy simulate --run 'python3 abort.py' --no-reruns"),
    (".", "eddy simulate --run 'python3 deadlock.py' --no-reruns"),
    (".", "eddy simulate --run false --seeds 1..1"),
    (".", "eddy simulate --run false --known-failure 'command false in host' --seeds 1..1"),
    ("sites", "eddy simulate --run 'sleep 1' --swarm --seeds 1..2"),
    ("careless", "eddy simulate --suite 'python3 suite.py'"),
    ("Examples/Deposits", "eddy simulate --suite 'python3 -m unittest' --seeds 1..3"),
    # The API reports a fault in its own words, which is excused.
    ("Examples/Deposits", "sed -i 's/range(3)/range(1)/;"
     """ s/send_error(503)/send_response(200); self.send_header("Error", 1); self.end_headers()/' api.py;"""
     " eddy simulate --suite 'python3 -m unittest' --seeds 1..3"),
    # Its retry gets another status, which is unclear.
    ("Examples/Deposits", "sed -i 's/range(1)/range(3)/; s/send_response(201)/send_response(201 + _)/' api.py;"
     " eddy simulate --suite 'python3 -m unittest' --seeds 3..3"),
]


def records(directory: Path, name: str) -> Iterator[tuple[Path, Any]]:
    """The objects of all files that a schema describes."""
    for path in directory.glob(f"*/**/{name}.json"):
        yield path, json.loads(path.read_text())
    for path in directory.glob(f"*/**/{name}.jsonl"):
        yield from ((path, json.loads(line)) for line in path.read_text().splitlines())


def problems(directory: Path, file: Path) -> Iterator[str]:
    schema = json.loads(file.read_text())
    Draft202012Validator.check_schema(schema)
    validator = Draft202012Validator(schema)
    found = list(records(directory, file.stem))
    for path, record in found:
        for error in validator.iter_errors(record):
            yield f"{file.name}: {path.relative_to(directory)}: {error.json_path}: {error.message[:300]}"
    # A findings file has several kinds of line.
    for kind in [schema] if "properties" in schema else schema["$defs"].values():
        seen = {field for _, record in found if record.keys() >= set(kind.get("required", [])) for field in record}
        for field in sorted(kind["properties"].keys() - seen):
            yield f"{file.name}: no test wrote the field {field}"


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="eddy-schemas-") as temporary:
        project, results = Path(temporary, "project"), Path(temporary, "results")
        for example in ("BuggyNodes", "Deposits", "Raft"):
            shutil.copytree(ROOT / "Examples" / example, project / "Examples" / example, ignore=shutil.ignore_patterns("store"))
        for name, text in FILES.items():
            (project / name).parent.mkdir(exist_ok=True)
            (project / name).write_text(text)
            (project / name).chmod(0o755)
        for number, (directory, command) in enumerate(TESTS):
            store = results / str(number)
            store.mkdir(parents=True)
            findings = f" --jobs 1 --findings {store}/findings.jsonl" if "--seeds" in command or "--suite" in command else ""
            result = run(f"{command} --store {store}{findings}", project / directory)
            if not any(store.iterdir()):
                sys.exit(f"$ {command}\n{result.output}")
        files = sorted(SCHEMAS.glob("*.json"))
        found = [problem for file in files for problem in problems(results, file)]
    print(*found, f"{len(files)} schemas: {len(found)} problems", sep="\n")
    sys.exit(1 if found or not files else 0)


if __name__ == "__main__":
    main()
