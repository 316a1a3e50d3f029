"""Adds each entry to its account, and replies with the balance."""

import json
from collections import Counter
from http.server import BaseHTTPRequestHandler, HTTPServer

balances: Counter[str] = Counter()


class Ledger(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        entry = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        balances[entry["account"]] += entry["amount"]
        self.send_response(201)
        self.end_headers()
        self.wfile.write(json.dumps({"balance": balances[entry["account"]]}).encode())


HTTPServer(("", 8000), Ledger).serve_forever()
