# mypy: disable-error-code="import-not-found, import-untyped"
import redis

store = redis.Redis("redis", socket_timeout=5)


def work(job: str) -> None:
    store.sadd("done", job)
