from db import sql
from kv import Redis
from web import FIXED, Response, route, serve

redis = Redis()
sql("CREATE TABLE IF NOT EXISTS articles (title PRIMARY KEY, pending)")


def drain() -> None:
    for (title,) in sql("SELECT title FROM articles WHERE pending"):
        redis("SADD", "index", title)
        sql("UPDATE articles SET pending = 0 WHERE title = ?", title)


@route("POST", "articles")
def publish(title: str) -> Response:
    sql("INSERT INTO articles VALUES (?, ?)", title, FIXED)
    if not FIXED:
        redis("SADD", "index", title)
    drain()
    return 201, {}


@route("GET", "articles")
def articles() -> Response:
    return 200, sorted(title for (title,) in sql("SELECT title FROM articles"))


@route("GET", "search")
def search() -> Response:
    drain()
    return 200, sorted(redis("SMEMBERS", "index"))


serve()
