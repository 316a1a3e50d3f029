"""A file is synced and renamed, but its directory is not synced. A power loss brings back the old file."""

import os

from kit import FIXED, eventually, missing, read, serve, submit, sync


def settings() -> None:
    def add(item: str) -> None:
        with open("/data/new", "w") as file:
            file.write(read("/data/all") + " " + item)
        sync("/data/new")
        os.rename("/data/new", "/data/all")
        if FIXED:
            sync("/data")

    serve(serial=True, add=add, all=lambda: read("/data/all"))


def operation() -> None:
    submit("settings")


def check() -> None:
    eventually("no acknowledged write is lost", lambda: missing("settings"))
