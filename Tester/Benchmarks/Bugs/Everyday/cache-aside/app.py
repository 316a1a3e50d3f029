"""A reader fills the cache with an old value after a writer has invalidated the key. The fix is a fill lease."""

from kit import FIXED, Journal, always, below, call, eventually, new_id, serve


def db() -> None:
    updates = Journal()

    def bump(key: str) -> int:
        updates.add(key)
        return updates.count(key)

    serve(serial=True, get=updates.count, bump=bump)


def cache() -> None:
    values: dict[str, str] = {}
    leases: dict[str, str] = {}

    def get(key: str) -> str:
        return f"hit {values[key]}" if key in values else f"miss {leases.setdefault(key, new_id())}"

    def fill(key: str, value: str, lease: str) -> None:
        if not FIXED or leases.get(key) == lease:
            values[key] = value

    def drop(key: str) -> None:
        values.pop(key, None)
        leases.pop(key, None)

    serve(serial=True, get=get, fill=fill, drop=drop)


def api() -> None:
    def get(key: str) -> str:
        kind, found = call("cache", "get", key).split()
        if kind == "hit":
            return found
        value = call("db", "get", key)
        call("cache", "fill", key, value, found)
        return value

    def bump(key: str) -> str:
        value = call("db", "bump", key)
        call("cache", "drop", key)
        return value

    serve(get=get, bump=bump)


def operation() -> None:
    key = below(3)
    written = int(call("api", "bump", key)) if below(2) else 0
    seen = int(call("api", "get", key))
    always(seen >= written, "a user reads their own write", (key, written, seen))


def check() -> None:
    eventually("the API answers", operation)
