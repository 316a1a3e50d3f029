"""A commit that cannot be delivered is retried from memory, and logged as finished. To lose it, the participant must
become unreachable between prepare and commit, and the coordinator must crash before the retry succeeds."""

from kit import FIXED, Journal, call, eventually, insist, serve, spawn, submit


def stock() -> None:
    prepared, committed = Journal(), Journal("/data/committed")
    serve(prepare=prepared.add, commit=committed.add, all=lambda: " ".join(committed))


def coordinator() -> None:
    decided, finished = Journal(), Journal("/data/finished")

    def deliver(order: str) -> None:
        insist("stock", "commit", order)
        finished.add(order)

    def add(order: str) -> None:
        call("stock", "prepare", order)
        decided.add(order)
        try:
            call("stock", "commit", order)
        except OSError:
            spawn(deliver, order)
            if FIXED:
                return
        finished.add(order)

    for order in sorted(set(decided) - set(finished)):
        spawn(deliver, order)
    serve(add=add, all=lambda: " ".join(decided))


def operation() -> None:
    submit("coordinator")


def check() -> None:
    eventually(
        "every decision reaches the participant",
        lambda: set(call("coordinator", "all").split()) - set(call("stock", "all").split()),
    )
