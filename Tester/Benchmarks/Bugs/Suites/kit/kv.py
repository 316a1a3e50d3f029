"""A minimal Redis client."""
import socket
import threading
from typing import Any


class Connection:
    def __init__(self, timeout: float = 2) -> None:
        self.socket = socket.create_connection(("redis", 6379), timeout)
        self.file = self.socket.makefile("rb")

    def __call__(self, *words: object) -> Any:
        parts = "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
        self.socket.sendall(f"*{len(words)}\r\n{parts}".encode())
        return self.read()

    def read(self) -> Any:
        line = self.file.readline().decode()
        if not line.endswith("\r\n") or line[0] == "-":
            raise ConnectionError(line or "closed by Redis")
        if line[0] == "+":
            return line[1:-2]
        number = int(line[1:])
        if line[0] == ":":
            return number
        if number < 0:
            return None
        if line[0] == "$":
            value = self.file.read(number + 2)
            if len(value) < number + 2:
                raise ConnectionError("closed by Redis")
            return value[:-2].decode()
        return [self.read() for _ in range(number)]


class Redis:
    """Raises if a command fails, and connects again for the next command."""

    def __init__(self, timeout: float = 2) -> None:
        self.timeout = timeout
        self.connection: Connection | None = None
        self.lock = threading.Lock()

    def __call__(self, *words: object) -> Any:
        with self.lock:
            try:
                self.connection = self.connection or Connection(self.timeout)
                return self.connection(*words)
            except OSError:
                self.connection = None
                raise
