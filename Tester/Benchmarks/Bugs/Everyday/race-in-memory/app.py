"""The check and the update each take the mutex, but not together. There is no system call between them."""

from kit import always, below, call, eventually


def operation() -> None:
    balance = int(call("wallet", "withdraw" if below(3) else "deposit"))
    always(balance >= 0, "the balance is never negative", balance)


def check() -> None:
    eventually("the wallet answers", operation)
