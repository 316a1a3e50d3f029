#!/usr/bin/env python3
"""An echo node that makes shared memory of both kinds, and ends if it exists. Its argument is a file in /dev/shm."""
import ctypes
import sys
import zlib
from node import Node

CREATE, EXCLUSIVE = 0o1000, 0o2000
open(sys.argv[1], "x").close()
assert ctypes.CDLL(None).shmget(zlib.crc32(sys.argv[1].encode()) >> 1, 64, CREATE | EXCLUSIVE | 0o600) >= 0
node = Node()


@node.on("echo")
def echo(body):
    return {"echo": body["echo"]}


node.run()
