#!/usr/bin/python3 -BS
"""An adapter for the workload unique-ids, whose server is actor.c: adapter.py DIRECTORY ACTOR ENDING"""

import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "Examples/Servers"))
from server import Adapter, Failure

ACTOR, ENDING = sys.argv.pop(2), sys.argv.pop(2)


class Node(Adapter):
    def start(self):
        os.chdir(os.environ["TMPDIR"])
        for name in "started", "asked", "answered":
            Path(name).unlink(missing_ok=True)
        self.run(ACTOR, "child", ENDING)

    def check(self):
        os.stat("started")

    def generate(self, request):
        Path("asked").touch()
        while not Path("answered").exists():
            time.sleep(0.05)
        if ENDING == "errors" and next(self.counter) > 2:
            raise Failure(11, "unavailable")
        return {"id": 0 if ENDING == "repeat" else os.urandom(8).hex()}

    counter = iter(range(1000))


Node().serve()
