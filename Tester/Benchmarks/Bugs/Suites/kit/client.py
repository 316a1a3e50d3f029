import http.client
import json
import os
from typing import Any


def unique() -> str:
    return os.urandom(6).hex()


def call(method: str, path: str, body: object = None, host: str = "api") -> tuple[int, Any]:
    return request(http.client.HTTPConnection(host, 8000, timeout=5), method, path, body)


def request(connection: http.client.HTTPConnection, method: str, path: str, body: object) -> tuple[int, Any]:
    try:
        connection.request(method, path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        return response.status, json.load(response)
    finally:
        connection.close()
