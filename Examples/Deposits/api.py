"""Takes deposits, and books them in the ledger."""

from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import urlopen


class API(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        deposit = self.rfile.read(int(self.headers["Content-Length"]))
        # The bug: if only the reply was lost, the retry books the deposit again.
        for _ in range(3):
            try:
                with urlopen("http://ledger:8000/entries", deposit, timeout=1) as reply:
                    balance = reply.read()
            except OSError:
                continue
            self.send_response(201)
            self.end_headers()
            self.wfile.write(balance)
            return
        self.send_error(503)


HTTPServer(("", 8000), API).serve_forever()
