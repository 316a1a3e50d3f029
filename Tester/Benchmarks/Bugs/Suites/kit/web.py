"""A minimal JSON web framework. An exception in a handler gives status 500."""
import json
import os
import socketserver
from collections.abc import Callable
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import ssl

Response = tuple[int, object]
Endpoint = Callable[..., Response]

FIXED = os.environ.get("FIXED") == "1"
routes: dict[tuple[str, str], Endpoint] = {}


def route(method: str, name: str) -> Callable[[Endpoint], Endpoint]:
    return lambda handler: routes.setdefault((method, name), handler)


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        while line := self.rfile.readline():
            method, path, _ = line.decode().split()
            length = 0
            while header := self.rfile.readline().strip().lower():
                if header.startswith(b"content-length:"):
                    length = int(header[15:])
            _, name, *arguments = path.split("/")
            if length:
                arguments.append(json.loads(self.rfile.read(length)))
            try:
                status, value = routes[method, name](*arguments)
            except Exception as error:
                print(method, path, repr(error), flush=True)
                status, value = 500, {"error": "internal server error"}
            body = json.dumps(value)
            self.wfile.write(f"HTTP/1.1 {status} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True

    def handle_error(self, request: object, address: object) -> None:
        print("lost the client", address, flush=True)


def serve(tls: "ssl.SSLContext | None" = None) -> None:
    server = Server(("", 8000), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever(3600)
