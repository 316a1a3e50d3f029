"""The renderer is 60% busy. After a stall it works on requests whose callers have given up, and their retries keep it
overloaded for good. The fix bounds the queue. The sleep stands for the work."""

import time

from kit import FIXED, Lock, call, eventually, serve, spawn


def renderer() -> None:
    worker = Lock()
    waiting: list[int] = []

    def render() -> None:
        if FIXED and len(waiting) >= 3:
            raise OSError("busy")
        waiting.append(1)
        with worker:
            time.sleep(0.3)
        waiting.pop()

    serve(render=render)


def frontend() -> None:
    succeeded = time.monotonic()

    def visitor() -> None:
        nonlocal succeeded
        for _ in range(3):
            try:
                call("renderer", "render")
            except OSError:
                continue
            succeeded = time.monotonic()
            return

    spawn(lambda: serve(outage=lambda: int(time.monotonic() - succeeded)))
    while True:
        spawn(visitor)
        time.sleep(0.5)


def operation() -> None:
    call("frontend", "outage")


def check() -> None:
    eventually("pages are rendered again", lambda: int(call("frontend", "outage")) > 1)
