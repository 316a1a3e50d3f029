import queue
from typing import Any

from kv import Redis
from web import FIXED, Response, route, serve

pool: queue.Queue[Redis] = queue.Queue()
for _ in range(5):
    pool.put(Redis())


def query(*command: object) -> Any:
    redis = pool.get()
    try:
        result = redis(*command)
    except OSError:
        if FIXED:
            pool.put(redis)
        raise
    pool.put(redis)
    return result


@route("POST", "carts")
def add(cart: str, item: str) -> Response:
    query("SADD", cart, item)
    return 201, {}


@route("GET", "carts")
def show(cart: str) -> Response:
    return 200, sorted(query("SMEMBERS", cart))


serve()
