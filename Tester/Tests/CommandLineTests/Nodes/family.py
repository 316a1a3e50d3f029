#!/usr/bin/env python3
"""An echo node whose processes leave it in every way. Its arguments are a directory and, to end at once, `ends`.

All of them hold the lock of the file `lock` there, so it is free when the last has ended. Each that stays has a file
`pid-ID`. The one that forks without end has none: it appends to `hops`.
"""
import fcntl
import os
import signal
import sys
import threading
import time
from node import Node

node = Node()
os.chdir(sys.argv[1])
lock = open("lock", "w")
fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)  # Fails if a process of an earlier life is left.
ready, tell = os.pipe()


def rest():
    """Returns when the test has removed its directory, so that a failed test leaves no process."""
    while os.path.exists("lock"):
        time.sleep(1)


def stay():
    open(f"pid-{os.getpid()}", "w").close()
    os.write(tell, b".")
    rest()


def daemon():
    start(os.setsid, stay)


def hop():
    os.write(tell, b".")
    while os.path.exists("lock") and os.fork() == 0:
        os.setsid()
        with open("hops", "a") as file:
            file.write(".")
        time.sleep(0.005)


def start(*steps):
    if os.fork() == 0:
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        for step in steps:
            step()
        os._exit(0)


start(os.setsid, stay)
start(os.setpgrp, stay)
start(os.setsid, daemon)
start(hop)
threading.Thread(target=lambda: (start(os.setsid, stay), rest()), daemon=True).start()
for _ in range(5):
    os.read(ready, 1)
if "ends" in sys.argv:
    sys.exit(3)


@node.on("echo")
def echo(body):
    return {"echo": body["echo"]}


node.run()
