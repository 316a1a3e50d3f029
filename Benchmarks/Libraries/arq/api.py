# mypy: disable-error-code="import-not-found, import-untyped"
import asyncio

from arq import create_pool
from arq.jobs import Job
from async_web import serve
from tasks import Settings


async def main() -> None:
    pool = await create_pool(Settings.redis_settings)

    async def status(job: str) -> object:
        return (await Job(job, pool).status()).value

    await serve(submit=lambda job: pool.enqueue_job("work", job, _job_id=job), status=status)


asyncio.run(main())
