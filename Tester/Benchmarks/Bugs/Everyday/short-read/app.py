"""The server expects one recv to return a whole frame of up to 8 KB. TCP delivers it in segments of 1,448 bytes."""

from kit import FIXED, Socket, always, below, connect, eventually, listen, read_line


def uploads() -> None:
    def receive(connection: Socket, size: int) -> bytes:
        data = b""
        while len(data) < size:
            part = connection.recv(size - len(data))
            if not part:
                raise ConnectionResetError()
            data += part
            if not FIXED:
                break
        return data

    def session(connection: Socket) -> None:
        body = receive(connection, int.from_bytes(receive(connection, 4), "big"))
        connection.sendall(b"%d\n" % len(body))
        while connection.recv(65536):
            pass

    listen(session)


def operation() -> None:
    size, connection = 1 + below(8000), connect("uploads")
    connection.sendall(size.to_bytes(4, "big") + b"x" * size)
    stored = int(read_line(connection))
    always(stored == size, "an upload is stored whole", (size, stored))


def check() -> None:
    eventually("the server answers", operation)
