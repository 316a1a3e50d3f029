"""A mirror polls without a timeout. If the database vanishes during a request, without a reset, the mirror waits forever."""

from kit import eventually, missing, store, submit

db = store


def operation() -> None:
    submit("db")


def check() -> None:
    eventually("the database accepts writes", operation)
    eventually("the mirror catches up", lambda: missing("mirror"))
