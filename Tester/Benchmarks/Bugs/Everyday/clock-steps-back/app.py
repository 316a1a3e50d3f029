"""An indexer polls for rows with updated_at >= its cursor. It skips rows after the database's clock steps back."""

import time

from kit import FIXED, Journal, eventually, insist, missing, serve, spawn, submit


def db() -> None:
    rows = Journal()

    def add(item: str) -> None:
        rows.add(f"{len(rows) if FIXED else time.time_ns()}:{item}")

    def since(cursor: str) -> str:
        return " ".join(row for row in rows if int(row.split(":")[0]) >= int(cursor))

    serve(serial=True, add=add, since=since)


def indexer() -> None:
    index: set[str] = set()
    cursor = 0
    spawn(lambda: serve(all=lambda: " ".join(index)))
    while True:
        for row in insist("db", "since", cursor).split():
            stamp, item = row.split(":")
            index.add(item)
            cursor = max(cursor, int(stamp))
        time.sleep(1)


def operation() -> None:
    submit("db")


def check() -> None:
    eventually("every row is indexed", lambda: missing("indexer"))
