#!/usr/bin/python3
"""A Galera cluster of MariaDB as a store of lists with transactions (txn-list-append): every server takes them.

apt-get install mariadb-server galera-4 rsync python3-pymysql
eddy simulate -w txn-list-append --bin Examples/Servers/galera.py --node-count 3 --concurrency 3n --rate 60 \
  --time-limit 15 --latency 10 --key-count 2 --init-timeout 60 --seed 1 -- {dir}
"""
import os
import subprocess

import pymysql
from pymysql.constants import ER

from server import OPTIONS, TIMEOUT, Adapter, Failure

SETUP = """FLUSH PRIVILEGES;
CREATE USER eddy;
GRANT ALL ON *.* TO eddy;
CREATE DATABASE eddy;
CREATE TABLE eddy.lists (name varchar(20) PRIMARY KEY, elements text NOT NULL) ENGINE=InnoDB;
"""
READ = "SELECT elements FROM lists WHERE name = %s"
APPEND = """INSERT INTO lists VALUES (%s, %s)
  ON DUPLICATE KEY UPDATE elements = concat(elements, ',', VALUES(elements))"""


class Galera(Adapter):
    patience = 59  # The servers join one after the other, and copy the data of the first.

    def start(self) -> None:
        self.leave_root("mysql")  # As root, the servers could not copy each other's data.
        data = f"{self.directory}/data"
        is_new = not os.path.exists(data)
        if is_new:
            subprocess.run(["mariadb-install-db", "--no-defaults", f"--datadir={data}", "--skip-test-db",
                            "--auth-root-authentication-method=normal", "--innodb-log-file-size=10M",
                            f"--extra-file={self.file('setup.sql', SETUP)}"], check=True, stdout=subprocess.DEVNULL)
        self.run("mariadbd", "--no-defaults", f"--datadir={data}", f"--socket={data}/socket", "--bind-address=0.0.0.0",
                 "--innodb-log-file-size=10M", "--binlog-format=ROW", "--innodb-autoinc-lock-mode=2",
                 "--wsrep-on=ON", "--wsrep-provider=/usr/lib/galera/libgalera_smm.so", "--wsrep-sst-method=rsync",
                 f"--wsrep-node-address={self.name}", f"--wsrep-cluster-address=gcomm://{','.join(self.names)}",
                 "--wsrep-provider-options=gcache.size=16M",
                 *(["--wsrep-new-cluster"] if is_new and self.name == self.names[0] else []), *OPTIONS)

    def check(self) -> None:
        with connect() as connection, connection.cursor() as cursor:
            cursor.execute("SHOW STATUS LIKE 'wsrep_ready'")
            if cursor.fetchone()[1] != "ON":
                raise ConnectionError("The server has not joined the cluster.")

    def txn(self, request: dict) -> dict:
        result = []
        connection = None
        try:  # Without its COMMIT a transaction does not happen.
            connection = connect()
            with connection.cursor() as cursor:
                cursor.execute("SET SESSION wsrep_sync_wait = 15")  # Waits for what others have committed.
                cursor.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
                cursor.execute("START TRANSACTION")
                for function, key, value in request["txn"]:
                    if function == "r":
                        cursor.execute(READ, str(key))
                        row = cursor.fetchone()
                        value = [int(element) for element in row[0].split(",")] if row else None
                    else:
                        cursor.execute(APPEND, (str(key), str(value)))
                    result.append([function, key, value])
        except pymysql.MySQLError as error:
            if connection and connection.open:
                connection.close()
            raise Failure(14 if is_abort(error) else 11, str(error))
        with connection:
            try:
                connection.commit()
            except pymysql.MySQLError as error:
                if is_abort(error):
                    raise Failure(14, str(error))
                raise
        return {"txn": result}


def is_abort(error: pymysql.MySQLError) -> bool:
    return error.args[0] in (ER.LOCK_DEADLOCK, ER.LOCK_WAIT_TIMEOUT)


def connect() -> pymysql.Connection:
    return pymysql.connect(host="127.0.0.1", user="eddy", database="eddy",
                           connect_timeout=TIMEOUT, read_timeout=TIMEOUT, write_timeout=TIMEOUT)


if __name__ == "__main__":
    Galera().serve()
