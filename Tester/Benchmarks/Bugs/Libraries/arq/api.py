# mypy: disable-error-code="import-not-found, import-untyped"
import asyncio

from arq import create_pool
from arq.jobs import Job
from async_web import serve
from tasks import Settings


async def main() -> None:
    pool = await create_pool(Settings.redis_settings)

    async def submit(job: str) -> object:
        # arq also returns None, as for a duplicate, if the connection breaks during its transaction.
        accepted = await pool.enqueue_job("work", job, _job_id=job)
        if accepted is None:
            raise ConnectionError("the job was not enqueued")
        return accepted

    async def status(job: str) -> object:
        return (await Job(job, pool).status()).value

    await serve(submit=submit, status=status)


asyncio.run(main())
