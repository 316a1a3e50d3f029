import sqlite3
import threading
from typing import Any

connection = sqlite3.connect("/data/app.db", isolation_level=None, check_same_thread=False)
lock = threading.Lock()


def sql(statement: str, *values: object) -> list[Any]:
    with lock:
        return connection.execute(statement, values).fetchall()
