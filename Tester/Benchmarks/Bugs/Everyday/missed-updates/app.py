"""A cache loads the catalog once and subscribes to changes. It reconnects without reloading, and misses those in between."""

from kit import Journal, Lock, Socket, eventually, listen, missing, read_line, submit


def catalog() -> None:
    from queue import Empty, SimpleQueue

    items, lock = Journal(), Lock()
    subscribers: set[SimpleQueue[str]] = set()

    def watch(connection: Socket, start: str) -> None:
        updates: SimpleQueue[str] = SimpleQueue()
        with lock:
            updates.put(" ".join(items) if start == "all" else "")
            subscribers.add(updates)
        try:
            while True:
                try:
                    connection.sendall(f"{updates.get(timeout=1)}\n".encode())
                except Empty:
                    connection.sendall(b"\n")  # A heartbeat.
        finally:
            with lock:
                subscribers.remove(updates)

    def session(connection: Socket) -> None:
        name, word = read_line(connection).split()
        if name == "watch":
            return watch(connection, word)
        with lock:
            items.add(word)
            for updates in subscribers:
                updates.put(word)
        connection.sendall(b"ok\n")

    listen(session)


def operation() -> None:
    submit("catalog")


def check() -> None:
    eventually("the cache has every item", lambda: missing("cache"))
