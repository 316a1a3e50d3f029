#!/usr/bin/python3
"""An adapter whose server ends by itself after a second, twice. It needs Examples/Servers in PYTHONPATH.

RESTARTS=yes sets `restarts`. With VANISHES=yes the server removes its own program.
"""
import os

from server import Adapter

SERVER = """#!/bin/sh
cd "${0%/*}"
date +%s >> starts
echo "start at $(($(date +%s) - $(head -n 1 starts))) s"
[ -z "$VANISHES" ] || rm "$0"
[ "$(wc -l < starts)" -lt 3 ] || exec sleep 1000
sleep 1
exit 7
"""


class Mortal(Adapter):
    restarts = os.environ.get("RESTARTS") == "yes"

    def start(self) -> None:
        program = self.file("server", SERVER)
        os.chmod(program, 0o755)
        self.run(program)

    def echo(self, request: dict) -> dict:
        return {"echo": request["echo"]}


Mortal().serve()
