"""Asks five replicas, and answers with the first result. as_completed keeps its arguments in a set."""

import asyncio
import random


async def ask(replica: int) -> int:
    await asyncio.sleep(random.random() * (replica + 1) / 10)
    return replica


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    await reader.readuntil(b"\r\n\r\n")
    results = [await result for result in asyncio.as_completed([ask(n) for n in range(5)])]
    writer.write(b"HTTP/1.0 200 OK\r\n\r\n%d\n" % results[0])
    writer.close()


async def main() -> None:
    server = await asyncio.start_server(serve, "0.0.0.0", 80)
    await server.serve_forever()


asyncio.run(main())
