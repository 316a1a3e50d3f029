"""A small HTTP server: /NAME/ARGUMENT calls routes[NAME](ARGUMENT)."""
import signal
import sys
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def serve(**routes: Callable[..., object]) -> None:
    routes["health"] = lambda: "ok"

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            name, *arguments = self.path[1:].split("/")
            try:
                status, body = 200, routes[name](*arguments)
            except Exception as error:
                status, body = 503, repr(error)
                print(self.path, body)
            data = f"{body}\n".encode()
            try:
                self.send_response(status)
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)
            except OSError:
                pass

        def log_message(self, format: str, *arguments: object) -> None:
            pass

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    ThreadingHTTPServer(("", 8000), Handler).serve_forever(poll_interval=60)
