# mypy: disable-error-code="import-not-found, import-untyped"
import asyncio

from async_web import serve
from psycopg_pool import AsyncConnectionPool


async def main() -> None:
    pool = AsyncConnectionPool("host=db user=postgres connect_timeout=5")

    async def query(text: str, *values: str) -> str:
        async with pool.connection() as connection:
            cursor = await connection.execute(text, values)
            return "\n".join(row[0] for row in await cursor.fetchall()) if cursor.description else ""

    await query("CREATE TABLE IF NOT EXISTS done (job text)")
    await serve(submit=lambda job: asyncio.wait_for(query("INSERT INTO done VALUES (%s)", job), 2),
                done=lambda: query("SELECT job FROM done"))


asyncio.run(main())
