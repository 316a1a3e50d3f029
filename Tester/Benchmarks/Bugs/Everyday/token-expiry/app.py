"""The API fetches an access token once. The token expires after an hour, and then every request fails."""

import time

from kit import FIXED, call, eventually, insist, serve


def backend() -> None:
    serve(login=lambda: int(time.time()) + 3600, get=lambda token: "ok" if time.time() < int(token) else "401")


def api() -> None:
    token = insist("backend", "login")

    def get() -> str:
        nonlocal token
        reply = call("backend", "get", token)
        if reply == "401":
            if FIXED:
                token = call("backend", "login")
            raise OSError("401 from the backend")
        return reply

    serve(get=get)


def operation() -> None:
    call("api", "get")


def check() -> None:
    eventually("the API answers", operation)
