"""A pool of connections to PostgreSQL. It discards broken connections, and never retries."""

import queue
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import psycopg2  # type: ignore[import-untyped]

ADDRESS = "host=db user=postgres sslmode=disable gssencmode=disable connect_timeout=2 keepalives_idle=5 tcp_user_timeout=5000"
Query = Callable[..., list[Any]]
idle: queue.LifoQueue[Any] = queue.LifoQueue()


class Conflict(Exception):
    """A statement violates a constraint."""


@contextmanager
def transaction(autocommit: bool = False) -> Iterator[Query]:
    try:
        connection = idle.get_nowait()
    except queue.Empty:
        connection = psycopg2.connect(ADDRESS)

    def query(statement: str, *values: object) -> list[Any]:
        with connection.cursor() as cursor:
            cursor.execute(statement, values)
            return cursor.fetchall() if cursor.description else []

    try:
        connection.autocommit = autocommit
        yield query
        connection.commit()
    except psycopg2.IntegrityError as error:
        connection.rollback()
        raise Conflict from error
    except BaseException:
        connection.close()
        raise
    finally:
        if not connection.closed:
            idle.put(connection)


def sql(statement: str, *values: object) -> list[Any]:
    with transaction(autocommit=True) as query:
        return query(statement, *values)
