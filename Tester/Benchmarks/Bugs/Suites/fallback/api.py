from kv import Redis
from web import Response, route, serve

redis = Redis()


@route("POST", "like")
def like(page: str) -> Response:
    try:
        redis("INCR", page)
    except OSError:
        return 200, {"errors": ["unavailable"]}
    return 200, {"data": True}


@route("GET", "pages")
def show(page: str) -> Response:
    try:
        likes = int(redis("GET", page) or 0)
    except OSError:
        likes = 0
    return 200, {"title": page, "likes": likes}


serve()
