import time

from kv import Redis
from web import Response, route, serve

redis = Redis()
open_until = 0.0


@route("GET", "rates")
def rate(name: str) -> Response:
    global open_until
    if time.monotonic() >= open_until:
        try:
            return 200, redis("GET", name)
        except OSError:
            open_until = time.monotonic() + 300
    return 503, {}


serve()
