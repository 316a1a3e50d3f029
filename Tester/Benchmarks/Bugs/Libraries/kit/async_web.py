"""A small asyncio HTTP server: /NAME/ARGUMENT awaits routes[NAME](ARGUMENT)."""
import asyncio
import signal
from collections.abc import Awaitable, Callable


async def serve(**routes: Callable[..., Awaitable[object]]) -> None:
    async def handle(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            path = (await reader.readuntil(b"\r\n\r\n")).split()[1].decode()
            name, *arguments = path[1:].split("/")
            status, body = 200, "ok" if name == "health" else await routes[name](*arguments)
        except Exception as error:
            status, body = 503, repr(error)
            print("request failed:", body)
        data = f"{body}\n".encode()
        writer.write(b"HTTP/1.0 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(data), data))
        writer.close()

    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    await asyncio.start_server(handle, "0.0.0.0", 8000)
    await stop.wait()
