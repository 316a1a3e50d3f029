"""A lease of 10 s guards a read and a write. A holder that stalls for longer overwrites its successor's work."""

import time

from kit import FIXED, Journal, always, below, call, remember, remembered, repeated, serve


def locks() -> None:
    grants = Journal()
    expires = time.monotonic() + 10 if grants else 0

    def acquire() -> int:
        nonlocal expires
        if time.monotonic() < expires:
            return 0
        grants.add("grant")
        expires = time.monotonic() + 10
        return len(grants)

    def release(token: str) -> None:
        nonlocal expires
        if int(token) == len(grants):
            expires = 0

    serve(serial=True, acquire=acquire, release=release)


def db() -> None:
    values, tokens = Journal(), Journal("/data/tokens")

    def fence(token: str) -> None:
        if not FIXED:
            return
        if tokens and int(token) < int(tokens[-1]):
            raise OSError("stale token")
        tokens.add(token)

    def get(token: str) -> str:
        fence(token)
        return values[-1] if values else "0"

    def put(token: str, value: str) -> None:
        fence(token)
        values.add(value)

    serve(serial=True, get=get, put=put)


def api() -> None:
    def invoice() -> int:
        token = int(call("locks", "acquire"))
        if not token:
            raise OSError("busy")
        number = int(call("db", "get", token)) + 1
        call("db", "put", token, number)  # After an error the write may be on its way, so the lease is left to expire.
        call("locks", "release", token)
        return number

    serve(invoice=invoice)


def operation() -> None:
    remember(call("ab"[below(2)], "invoice"))


def check() -> None:
    always(not repeated(remembered()), "invoice numbers are unique", repeated(remembered()))
