# mypy: disable-error-code="import-not-found, import-untyped"
from apscheduler.jobstores.redis import RedisJobStore
from apscheduler.schedulers.background import BackgroundScheduler
from tasks import flush, store
from web import serve

scheduler = BackgroundScheduler(jobstores={"default": RedisJobStore(host="redis", socket_timeout=5)}, timezone="UTC")
scheduler.add_job(flush, "interval", seconds=5, id="flush", replace_existing=True, misfire_grace_time=None)
scheduler.start()
serve(submit=lambda job: store.sadd("pending", job), done=lambda: b"\n".join(store.smembers("done")).decode())
