#!/usr/bin/env python3
"""An echo node that cannot end when it is killed, as one that waits for a disk: it answers once a tracer holds on to it.

With the id of such a node as its argument, it is that tracer."""
import ctypes
import os
import pathlib
import sys
import time
from node import Node

PTRACE_SEIZE, PR_SET_PTRACER, ANY = 0x4206, 0x59616D61, ctypes.c_ulong(-1)
libc = ctypes.CDLL(None, use_errno=True)
libc.ptrace.argtypes = [ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p]
node = Node()


@node.on("echo")
def echo(body):
    return {"echo": body["echo"]}


if len(sys.argv) > 1:
    assert libc.ptrace(PTRACE_SEIZE, int(sys.argv[1]), None, None) == 0
    time.sleep(6000)
    sys.exit()
libc.prctl(PR_SET_PTRACER, ANY, 0, 0, 0)
node.log(f"pid {os.getpid()}")
while "TracerPid:\t0\n" in pathlib.Path("/proc/self/status").read_text():
    time.sleep(0.02)
node.run()
