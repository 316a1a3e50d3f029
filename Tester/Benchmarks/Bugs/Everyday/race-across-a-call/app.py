"""Two threads pick the same free seat. There is one system call, a log line, between the check and the update."""

from kit import FIXED, always, call, log, new_id, remember, remembered, repeated, serve


def seats() -> None:
    show = new_id()
    taken: set[int] = set()

    def book() -> str:
        seat = len(taken)
        log("booking seat", seat)
        taken.add(seat)
        return f"{show}-{seat}"

    serve(serial=FIXED, book=book)


def operation() -> None:
    remember(call("seats", "book"))


def check() -> None:
    always(not repeated(remembered()), "no seat is sold twice", repeated(remembered()))
