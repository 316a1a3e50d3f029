"""A failed query does not give back its slot in the connection pool. After ten failures, the API is down for good."""

from kit import eventually, store, submit

db = store


def operation() -> None:
    submit("api")


def check() -> None:
    eventually("the API accepts writes", operation)
