from kv import Redis
from web import Response, route, serve

redis = Redis()


@route("POST", "clicks")
def click(link: str) -> Response:
    try:
        redis("INCR", link)
    except OSError:
        pass
    return 200, {}


@route("GET", "clicks")
def count(link: str) -> Response:
    return 200, int(redis("GET", link) or 0)


serve()
