#!/usr/bin/python3
# mypy: disable-error-code="import-not-found, import-untyped"
"""A set in a transactional B-tree of Berkeley DB, which runs its recovery at each start."""

from collections.abc import Iterable
from pathlib import Path

from bsddb3 import db
from embedded import Store


class BerkeleyDb(Store):
    def open(self, directory: Path) -> None:
        subsystems = db.DB_INIT_TXN | db.DB_INIT_LOG | db.DB_INIT_LOCK | db.DB_INIT_MPOOL
        self.environment = db.DBEnv()
        self.environment.set_lg_max(1 << 17)
        self.environment.open(str(directory), subsystems | db.DB_CREATE | db.DB_RECOVER | db.DB_PRIVATE | db.DB_THREAD)
        self.table = db.DB(self.environment)
        self.table.open("set.db", dbtype=db.DB_BTREE, flags=db.DB_CREATE | db.DB_AUTO_COMMIT | db.DB_THREAD)

    def put(self, element: int, text: str) -> None:
        self.table.put(str(element).encode(), text.encode())

    def records(self) -> Iterable[tuple[int, str]]:
        return [(int(key), value.decode()) for key, value in self.table.items()]

    def compact(self) -> None:
        self.environment.txn_checkpoint()
        self.environment.log_archive(db.DB_ARCH_REMOVE)


if __name__ == "__main__":
    BerkeleyDb().serve()
