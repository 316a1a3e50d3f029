"""Serves 300 concurrent reads. Each trusts the first four of twelve replicas, although four are stale."""
import asyncio
import random


async def ask(replica: int) -> str:
    await asyncio.sleep(random.random() * 21)
    return "old" if replica < 4 else "new"


async def read() -> bool:
    # as_completed keeps the coroutines in a set, so their addresses decide the order in which they start.
    replies = [await reply for reply in asyncio.as_completed([ask(n) for n in range(12)])]
    print(*replies[:4])
    return "new" in replies[:4]


async def main() -> None:
    results = await asyncio.gather(*[read() for _ in range(300)])
    stale = [number for number, is_fresh in enumerate(results) if not is_fresh]
    print(f"stale reads: {stale}")
    assert not stale


asyncio.run(main())
