import threading

from db import sql
from kv import Redis
from web import Response, route, serve

redis = Redis()
sql("CREATE TABLE IF NOT EXISTS jobs (id PRIMARY KEY, state)")
sql("UPDATE jobs SET state = 'failed' WHERE state = 'running'")


def work(key: str) -> None:
    try:
        redis("SET", key, "report")
        state = "done"
    except OSError:
        state = "failed"
    sql("UPDATE jobs SET state = ? WHERE id = ?", state, key)


@route("POST", "jobs")
def start(key: str) -> Response:
    sql("INSERT INTO jobs VALUES (?, 'running')", key)
    threading.Timer(0.1, work, [key]).start()
    return 202, {}


@route("GET", "jobs")
def state(key: str) -> Response:
    return 200, sql("SELECT state FROM jobs WHERE id = ?", key)[0][0]


serve()
