#!/usr/bin/python3
"""A set in one Tarantool (g-set), through its console. The server is on the first node, for the clients of all.

OPTIONS are settings of box.cfg, each NAME=VALUE.

apt-get install tarantool
eddy simulate -w g-set --bin Examples/Servers/tarantool.py --env OPTIONS=wal_mode=fsync --node-count 3 \
  --concurrency 2n --rate 20 --time-limit 12 --latency 10 --fault 'power-loss n0 8..9' --seeds 1..10 -- {dir}
"""
import re
import socket

from server import OPTIONS, TIMEOUT, Adapter

PROGRAM = """
local settings = {work_dir = arg[1]}
for index = 2, #arg do
  local name, text = arg[index]:match('^(.-)=(.*)$')
  local value = tonumber(text) or text
  if text == 'true' or text == 'false' then value = text == 'true' end
  settings[name] = value
end
box.cfg(settings)
box.schema.space.create('set', {if_not_exists = true}):create_index('element', {if_not_exists = true})
require('console').listen('0.0.0.0:3301')
"""
GREETING = 128  # Bytes.


class Tarantool(Adapter):
    def start(self) -> None:
        if self.name == self.names[0]:
            self.run("tarantool", self.file("set.lua", PROGRAM), self.directory, *OPTIONS)

    def check(self) -> None:
        self.evaluate("box.space.set:len()")

    def add(self, request: dict) -> None:
        self.evaluate(f"box.space.set:replace({{{request['element']}}})")

    def read(self, request: dict) -> dict:
        return {"value": [int(element) for element in re.findall(r"\[(\d+)\]", self.evaluate("box.space.set:select()"))]}

    def evaluate(self, expression: str) -> str:
        """The value of an expression of Lua, in YAML."""
        with socket.create_connection((self.names[0], 3301), TIMEOUT) as connection, connection.makefile() as lines:
            connection.sendall(f"{expression}\n".encode())
            lines.read(GREETING)
            reply = ""
            while (line := lines.readline()) != "...\n":
                if not line:
                    raise ConnectionError("the connection has ended")
                reply += line
        if "- error:" in reply:
            raise OSError(reply.partition("- error:")[2].strip())
        return reply


if __name__ == "__main__":
    Tarantool().serve()
