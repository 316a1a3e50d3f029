"""The shop never retries a timeout, but assumes that a reset connection delivered nothing. It charges twice."""

from kit import FIXED, call, eventually, new_id, repeated, serve, submit


def provider() -> None:
    charges: dict[str, str] = {}
    serve(serial=True, charge=charges.__setitem__, all=lambda: " ".join(charges.values()))


def shop() -> None:
    def add(order: str) -> None:
        def charge() -> None:
            call("provider", "charge", order if FIXED else new_id(), order)

        try:
            charge()
        except ConnectionError:
            charge()

    serve(add=add)


def operation() -> None:
    submit("shop")


def check() -> None:
    eventually("no order is charged twice", lambda: repeated(call("provider", "all").split()))
