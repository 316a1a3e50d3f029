from kv import Connection, Redis
from web import FIXED, Response, route, serve

redis = Redis() if FIXED else Connection()


@route("POST", "users")
def register(user: dict[str, str]) -> Response:
    return (201, user) if redis("SETNX", user["name"], user["plan"]) else (409, {"error": "taken"})


@route("GET", "users")
def show(name: str) -> Response:
    plan = redis("GET", name)
    return (200, {"plan": plan}) if plan else (404, {})


serve()
