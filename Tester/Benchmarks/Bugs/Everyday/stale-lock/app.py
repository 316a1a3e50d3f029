"""Each write creates a lock file and then deletes it. A crash leaves the file, which blocks all writes. The fix is flock."""

from kit import call, eventually, new_id


def operation() -> None:
    call("audit", new_id())


def check() -> None:
    eventually("the log accepts writes", operation)
