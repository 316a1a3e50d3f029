"""The proxy resolves its backend once, as nginx does. A recreated container has a new address."""

import time

from kit import FIXED, call, eventually, serve


def backend() -> None:
    serve(get=lambda: "ok")


def proxy() -> None:
    import _socket

    address = "backend"
    while not FIXED and address == "backend":
        try:
            address = _socket.gethostbyname("backend")
        except OSError:
            time.sleep(1)
    serve(get=lambda: call(address, "get"))


def operation() -> None:
    call("proxy", "get")


def check() -> None:
    eventually("the proxy answers", operation)
