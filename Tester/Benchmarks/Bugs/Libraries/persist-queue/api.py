# mypy: disable-error-code="import-not-found, import-untyped"
"""Spools jobs on disk, and forwards them to Redis."""
import threading
import time

import redis
from persistqueue import Queue
from web import serve

queue = Queue("/data/queue", tempdir="/data")
store = redis.Redis("redis", socket_timeout=5)


def forward() -> None:
    while True:
        job = queue.get()
        while True:
            try:
                store.sadd("done", job)
                break
            except redis.RedisError:
                time.sleep(1)
        queue.task_done()


threading.Thread(target=forward, daemon=True).start()
serve(submit=queue.put, done=lambda: b"\n".join(store.smembers("done")).decode())
