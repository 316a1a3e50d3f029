import time

from kv import Redis
from web import FIXED, Response, route, serve

redis = Redis()


@route("PUT", "notes")
def save(key: str, note: dict[str, str]) -> Response:
    try:
        redis("SET", key, note["text"])
    except OSError as error:
        print("could not save", error, flush=True)
        if FIXED:
            return 503, {"error": "try again"}
    return 201, {"id": key, "saved": time.time()}


@route("GET", "notes")
def load(key: str) -> Response:
    text = redis("GET", key)
    return (200, {"text": text}) if text else (404, {})


@route("GET", "export")
def export() -> Response:
    return 501, {"error": "export is disabled"}


serve()
