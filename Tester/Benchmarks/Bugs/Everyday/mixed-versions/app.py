"""Version 2 reads the records of version 1, but version 1 misreads those of version 2. Each version alone is correct.
The environment variable VERSION selects the version. The upgrade is from 1 to 2."""

import os

from kit import FIXED, Journal, always, below, call, eventually, serve


def db() -> None:
    rows = Journal()

    def add(row: str) -> int:
        rows.add(row)
        return len(rows) - 1

    serve(serial=True, add=add, get=lambda n: rows[int(n)])


def api() -> None:
    new = os.environ.get("VERSION", "2") == "2"

    def add(euros: str) -> str:
        fields = [f"cents={int(euros) * 100}"] if new else []
        if FIXED or not new:
            fields.append(f"euros={euros}")
        return call("db", "add", ",".join(fields))

    def get(n: str) -> int | str:
        row = dict(field.split("=") for field in call("db", "get", n).split(","))
        return int(row["cents"]) // 100 if new and "cents" in row else row.get("euros", 0)

    serve(add=add, get=get)


def operation() -> None:
    price = 1 + below(99)
    seen = int(call("ab"[below(2)], "get", call("ab"[below(2)], "add", price)))
    always(seen == price, "a price is read as written", (price, seen))


def check() -> None:
    eventually("the API answers", operation)
