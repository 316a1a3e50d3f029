# mypy: disable-error-code="import-not-found, import-untyped"
from rq import Queue, Retry
from tasks import store, work
from web import serve

queue = Queue(connection=store)
serve(submit=lambda job: queue.enqueue(work, job, job_id=job, retry=Retry(max=10)).id,
      done=lambda: b"\n".join(store.smembers("done")).decode())
