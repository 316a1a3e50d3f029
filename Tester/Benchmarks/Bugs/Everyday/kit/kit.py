"""Correct building blocks for the projects. Uses only built-in modules, so that a process starts quickly."""

import _socket
import _thread
import os
import time

# Importing typing would slow down the start of each process.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable

FIXED = os.environ.get("FIXED") == "1"
Lock = _thread.allocate_lock
Socket = _socket.socket


def spawn(function: "Callable[..., object]", *arguments: object) -> None:
    _thread.start_new_thread(function, arguments)


def new_id() -> str:
    return os.urandom(6).hex()


def below(n: int) -> int:
    return int.from_bytes(os.urandom(4), "big") % n


def log(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def always(condition: bool, name: str, details: object = "") -> None:
    if not condition:
        log(
            '{"antithesis_assert": {"assert_type": "always", "must_hit": false, "hit": true, "condition": false, '
            f'"message": "{name}", "details": {{"saw": "{str(details)[:200]}"}}}}}}'
        )


def connect(host: str, timeout: float = 2) -> Socket:
    connection = Socket()
    connection.settimeout(timeout)
    connection.connect((host, 8000))
    return connection


def read_line(connection: Socket) -> str:
    data = b""
    while not data.endswith(b"\n"):
        part = connection.recv(65536)
        if not part:
            raise ConnectionResetError("closed by the peer")
        data += part
    return data.decode().strip()


def call(host: str, *words: object, timeout: float = 2) -> str:
    """One request on a new connection. Raises OSError if the outcome is unknown."""
    connection = connect(host, timeout)
    try:
        connection.sendall((" ".join(map(str, words)) + "\n").encode())
        reply = read_line(connection)
    finally:
        connection.close()
    if reply.startswith("ERROR"):
        raise OSError(reply)
    return reply


def insist(host: str, *words: object) -> str:
    while True:
        try:
            return call(host, *words)
        except OSError:
            time.sleep(0.5)


def listen(session: "Callable[[Socket], None]") -> None:
    """Runs session(socket) on a new thread for each connection."""

    def run(connection: Socket) -> None:
        try:
            session(connection)
        except OSError:
            pass
        finally:
            connection.close()

    server = Socket()
    server.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    server.bind(("", 8000))
    server.listen(128)
    while True:
        spawn(run, Socket(fileno=server._accept()[0]))  # type: ignore[attr-defined]


def serve(serial: bool = False, **handlers: "Callable[..., object]") -> None:
    """The first word of a request selects the handler. With serial, one handler runs at a time."""
    lock = Lock()

    def session(connection: Socket) -> None:
        name, *words = read_line(connection).split()
        try:
            with lock if serial else Lock():
                reply = handlers[name](*words)
        except OSError as error:
            log(name, "failed:", error)
            reply = f"ERROR {error}"
        connection.sendall(f"{'ok' if reply is None else reply}\n".encode())

    listen(session)


def sync(path: str) -> None:
    fd = os.open(path, os.O_RDONLY)
    os.fsync(fd)
    os.close(fd)


def read(path: str, default: str = "") -> str:
    try:
        with open(path) as file:
            return file.read()
    except FileNotFoundError:
        return default


def replace(path: str, text: object) -> None:
    """Replaces a file atomically and durably."""
    with open(path + ".new", "w") as file:
        file.write(str(text))
    sync(path + ".new")
    os.rename(path + ".new", path)
    sync(os.path.dirname(path))


class Journal(list[str]):
    """A durable list of strings. A torn record is skipped."""

    def __init__(self, path: str = "/data/journal") -> None:
        self.fd, self.lock = os.open(path, os.O_CREAT | os.O_WRONLY | os.O_APPEND), Lock()
        os.fsync(self.fd)
        sync(os.path.dirname(path))
        self.extend(x[1:-1] for x in read(path).split("\n") if x[:1] == "<" and x[-1:] == ">" and "\0" not in x)

    def add(self, record: str) -> None:
        with self.lock:
            os.write(self.fd, f"\n<{record}>\n".encode())
            os.fsync(self.fd)
            self.append(record)


def store() -> None:
    """A service that keeps a durable list."""
    items = Journal()
    serve(add=items.add, all=lambda: " ".join(items), after=lambda n: " ".join(items[int(n) :][:10]))


def drive(operation: "Callable[[], None]") -> None:
    """The same load for every project: two users, who each do four operations."""

    def user(done: _thread.LockType) -> None:
        for _ in range(4):
            try:
                operation()
            except OSError:
                pass
        done.release()

    users = [Lock(), Lock()]
    for done in users:
        done.acquire()
        spawn(user, done)
    for done in users:
        done.acquire()


def remember(word: str) -> None:
    with open("/notes/acknowledged", "a") as file:
        file.write(f"{word}\n")


def remembered() -> list[str]:
    return read("/notes/acknowledged").split()


def missing(host: str) -> list[str]:
    return sorted(set(remembered()) - set(call(host, "all").split()))


def repeated(words: list[str]) -> list[str]:
    return sorted({w for w in words if words.count(w) > 1})


def submit(host: str) -> None:
    item = new_id()
    call(host, "add", item)
    remember(item)


def eventually(name: str, problem: "Callable[[], object]") -> None:
    """Fails unless problem() returns something false within a minute."""
    deadline = time.monotonic() + 60
    while True:
        try:
            found = problem()
        except OSError as error:
            found = error
        if not found or time.monotonic() > deadline:
            return always(not found, name, found)
        time.sleep(3)
