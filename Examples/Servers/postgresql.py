#!/usr/bin/python3
"""PostgreSQL as a store of lists with transactions (txn-list-append): a primary on the first node, and its replicas.

Transactions run on the primary. With --env READS=replica those that only read run on the node's own server, where they
see one state of the database, but not always the latest.

apt-get install postgresql
eddy simulate -w txn-list-append --bin Examples/Servers/postgresql.py --node-count 3 --concurrency 2n --rate 20 \
  --time-limit 20 --latency 10 --nemesis partition,kill,pause --nemesis-interval 3 --seeds 1..10 -- {dir}
"""
import glob
import json
import os
import shutil
import subprocess
import time

from server import OPTIONS, Adapter, Failure, log

PROGRAMS = sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1]
TABLE = "CREATE TABLE IF NOT EXISTS lists (key text PRIMARY KEY, elements int[] NOT NULL);"
READ = "SELECT coalesce((SELECT to_json(elements) FROM lists WHERE key = '{key}'), 'null');"
APPEND = """INSERT INTO lists VALUES ('{key}', ARRAY[{value}])
  ON CONFLICT (key) DO UPDATE SET elements = lists.elements || excluded.elements;"""


class PostgreSQL(Adapter):
    def start(self) -> None:
        self.leave_root("postgres")
        self.primary, data = self.names[0], f"{self.directory}/data"
        if not os.path.exists(data):
            shutil.rmtree(f"{data}.new", ignore_errors=True)  # A kill may have left half of it.
            (self.create if self.name == self.primary else self.copy)(f"{data}.new")
            os.rename(f"{data}.new", data)
        self.run(f"{PROGRAMS}/postgres", "-D", data, "-h", "*",
                 "-k", "",  # A socket's file would be copied to replicas.
                 "-c", "dynamic_shared_memory_type=mmap",  # Files in /dev/shm would outlive the run.
                 *OPTIONS)

    def create(self, data: str) -> None:
        command("initdb", "--username=postgres", "--encoding=UTF8", "--no-sync", data)
        with open(f"{data}/pg_hba.conf", "a") as file:
            file.write("host all,replication all samenet trust\n")

    def copy(self, data: str) -> None:
        while True:
            try:
                command("pg_basebackup", "-h", self.primary, "-U", "postgres", "-D", data, "-R", "--checkpoint=fast",
                        "--no-sync")
                return
            except ChildProcessError as error:  # The primary may not answer yet.
                log(str(error))
                time.sleep(1)

    def check(self) -> None:
        query("127.0.0.1", TABLE if self.name == self.primary else "SELECT * FROM lists;")

    def txn(self, request: dict) -> dict:
        operations = request["txn"]
        only_reads = all(function == "r" for function, _, _ in operations)
        local = only_reads and os.environ.get("READS") == "replica"
        statements = [(READ if function == "r" else APPEND).format(key=key, value=value)
                      for function, key, value in operations]
        level = "REPEATABLE READ" if local else "SERIALIZABLE"
        rows = iter(query("127.0.0.1" if local else self.primary,
                          f"BEGIN ISOLATION LEVEL {level};", *statements, "COMMIT;").splitlines())
        return {"txn": [[function, key, json.loads(next(rows)) if function == "r" else value]
                        for function, key, value in operations]}


def query(host: str, *statements: str) -> str:
    """Runs statements with psql."""
    try:
        options = "-h", host, "-U", "postgres", "-XqAt", "-v", "ON_ERROR_STOP=1"  # X: no settings of the user's own.
        return command("psql", *options, text="\n".join(statements))
    except ChildProcessError as error:
        if "ERROR:" in str(error):
            raise Failure(14, str(error))
        if "Connection refused" in str(error):
            raise Failure(11, str(error))
        raise


def command(program: str, *arguments: str, text: str = "") -> str:
    """Runs a program of PostgreSQL. If it fails, the error has what it said."""
    result = subprocess.run(
        [f"{PROGRAMS}/{program}", *arguments], input=text, capture_output=True, text=True,
        env={**os.environ, "LC_ALL": "C"})  # Messages in English, and an order that is the same everywhere.
    if result.returncode != 0:
        raise ChildProcessError(result.stderr.strip() or f"{program} has ended with status {result.returncode}")
    return result.stdout


if __name__ == "__main__":
    PostgreSQL().serve()
