"""If the configuration service is down when the API starts, the API keeps its defaults for good."""

from kit import FIXED, always, call, eventually, insist, log, serve


def config() -> None:
    serve(tax=lambda: 19)


def api() -> None:
    try:
        tax = int((insist if FIXED else call)("config", "tax"))
    except OSError as error:
        log("using the default configuration:", error)
        tax = 0
    serve(price=lambda: 100 + tax)


def operation() -> None:
    price = call("api", "price")
    always(price == "119", "prices include tax", price)


def check() -> None:
    eventually("the API answers", operation)
