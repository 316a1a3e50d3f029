#!/usr/bin/python3
"""etcd behind a proxy on each node, which reads for all clients that ask within 5 ms at once (txn-list-append)."""
import threading
import time
from concurrent.futures import Future

from etcd_txn import EtcdTransactions


class Proxy(EtcdTransactions):
    options = ["--heartbeat-interval", "50", "--election-timeout", "500"]
    _keys: set[str] = set()
    _entries: Future | None = None  # What the next read will find; None if none is planned.
    _lock = threading.Lock()

    def fetch(self, keys: set[str]) -> dict:
        with self._lock:
            if not self._entries:
                self._entries = Future()
                threading.Thread(target=self._fetch_soon, daemon=True).start()
            entries = self._entries
            self._keys = self._keys | keys
        found = entries.result()
        return {key: found[key] for key in keys}

    def _fetch_soon(self) -> None:
        time.sleep(0.005)
        with self._lock:
            (keys, entries), self._keys, self._entries = (self._keys, self._entries), set(), None
        try:
            entries.set_result(super().fetch(keys))
        except Exception as error:
            entries.set_exception(error)


if __name__ == "__main__":
    Proxy().serve()
