import ssl

from kv import Redis
from web import Response, route, serve

redis = Redis()


@route("PUT", "settings")
def save(key: str, value: str) -> Response:
    redis("SET", key, value)
    return 200, {}


@route("GET", "settings")
def load(key: str) -> Response:
    return 200, redis("GET", key)


@route("GET", "billing")
def billing() -> Response:
    return 503, {"error": "not configured"}


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("cert.pem", "key.pem")
serve(context)
