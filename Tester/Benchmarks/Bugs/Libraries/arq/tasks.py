# mypy: disable-error-code="import-not-found, import-untyped"
import asyncio
import random
from typing import Any

from arq.connections import RedisSettings


async def work(context: dict[str, Any], job: str) -> None:
    await asyncio.sleep(random.random() / 2)
    await context["redis"].sadd("done", job)


class Settings:
    functions = [work]
    redis_settings = RedisSettings("redis")
    job_timeout = 10
