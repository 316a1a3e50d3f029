import threading
import time

from db import sql
from web import FIXED, Response, route, serve

sql("CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY, item)")
pending: dict[str, str] = {}


def flush() -> None:
    while True:
        time.sleep(5)
        for key, item in list(pending.items()):
            sql("REPLACE INTO orders VALUES (?, ?)", key, item)
            del pending[key]


@route("PUT", "orders")
def place(key: str, item: str) -> Response:
    if FIXED:
        sql("REPLACE INTO orders VALUES (?, ?)", key, item)
    else:
        pending[key] = item
    return 201, {}


@route("GET", "orders")
def show(key: str) -> Response:
    if item := pending.get(key):
        return 200, item
    rows = sql("SELECT item FROM orders WHERE id = ?", key)
    return (200, rows[0][0]) if rows else (404, {})


threading.Thread(target=flush, daemon=True).start()
serve()
