from kv import Redis
from web import Response, route, serve

redis = Redis()


@route("POST", "rooms")
def create(room: dict[str, object]) -> Response:
    if not redis("HSETNX", "rooms", room["id"], room["beds"]):
        raise ValueError("duplicate key")
    return 201, room


@route("GET", "rooms")
def rooms() -> Response:
    return 200, redis("HKEYS", "rooms")


@route("DELETE", "rooms")
def delete(key: str) -> Response:
    redis("HDEL", "rooms", key)
    return 200, {}


serve()
