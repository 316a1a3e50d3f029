# mypy: disable-error-code="import-not-found, import-untyped", allow-untyped-decorators
import redis
from celery import Celery

app = Celery("tasks", broker="redis://redis")
app.conf.update(task_acks_late=True, broker_connection_retry_on_startup=True)
# Without a timeout, a worker of either version can wait forever for a Redis that has lost power.
app.conf.broker_transport_options = {"socket_timeout": 5}
store = redis.Redis("redis", socket_timeout=5)


@app.task(autoretry_for=(redis.RedisError,), max_retries=None, default_retry_delay=2)
def work(job: str) -> None:
    store.sadd("done", job)
