"""An order and its outbox event are two commits. A crash between them leaves an order that is never shipped."""

from kit import FIXED, call, eventually, serve, submit


def orders() -> None:
    import _sqlite3

    db = _sqlite3.connect("/data/db", isolation_level=None, check_same_thread=False)
    db.executescript(
        "pragma journal_mode=wal; pragma synchronous=full;"
        "create table if not exists orders(id); create table if not exists outbox(id)"
    )

    def add(order: str) -> None:
        if FIXED:
            db.execute("begin")
        db.execute("insert into orders values (?)", [order])
        db.execute("insert into outbox values (?)", [order])
        if FIXED:
            db.execute("commit")

    def orphans() -> str:
        return " ".join(row[0] for row in db.execute("select id from orders except select id from outbox"))

    serve(serial=True, add=add, orphans=orphans)


def operation() -> None:
    submit("orders")


def check() -> None:
    eventually("every order has an event", lambda: call("orders", "orphans"))
