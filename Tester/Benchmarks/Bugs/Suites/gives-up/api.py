import time
from typing import Any

from kv import Redis
from web import FIXED, Response, route, serve

redis = Redis()


def retry(*command: object) -> Any:
    for attempt in range(3):
        try:
            return redis(*command)
        except OSError:
            time.sleep(0.2 * 2**attempt)
    if FIXED:
        raise ConnectionError("Redis is away")


@route("POST", "subscribers")
def subscribe(name: str) -> Response:
    retry("SADD", "subscribers", name)
    return 201, {}


@route("GET", "subscribers")
def show(name: str) -> Response:
    return 200, retry("SISMEMBER", "subscribers", name) == 1


serve()
