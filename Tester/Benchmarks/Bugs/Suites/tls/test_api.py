import http.client
import ssl
import unittest
from typing import Any

from client import request, unique


def call(method: str, path: str, body: object = None) -> tuple[int, Any]:
    connection = http.client.HTTPSConnection("api", 8000, timeout=5, context=ssl._create_unverified_context())
    return request(connection, method, path, body)


class Tests(unittest.TestCase):
    def test_billing_is_off(self) -> None:
        self.assertEqual(call("GET", "/billing")[0], 503)

    def test_save(self) -> None:
        path = f"/settings/{unique()}"
        self.assertEqual(call("PUT", path, "dark")[0], 200)
        self.assertEqual(call("GET", path), (200, "dark"))
