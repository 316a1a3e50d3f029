"""A transfer locks the source and then the target. Two opposite transfers deadlock."""

from kit import below, call, eventually


def operation() -> None:
    source = below(3)
    call("bank", source, (source + 1 + below(2)) % 3)


def check() -> None:
    eventually("transfers complete", lambda: not (call("bank", 0, 1) and call("bank", 1, 2)))
