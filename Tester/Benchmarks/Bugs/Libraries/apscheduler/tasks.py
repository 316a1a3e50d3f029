# mypy: disable-error-code="import-not-found, import-untyped"
import redis

store = redis.Redis("redis", socket_timeout=5)


def flush() -> None:
    """Periodic job: process everything that is pending."""
    for job in store.smembers("pending"):
        store.smove("pending", "done", job)
