#!/usr/bin/python3
"""A set that PySyncObj replicates (g-set), with a journal and snapshots on disk."""
import os
import sys
import threading
import time
import traceback
from pathlib import Path
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, SyncObjException  # type: ignore[import-not-found]
from pysyncobj.batteries import ReplSet  # type: ignore[import-not-found]

sys.path.append(str(Path(__file__).resolve().parents[1] / "Servers"))
from server import TIMEOUT, Adapter

PORT = 4321
# The default of 300 s would leave a short run without a snapshot.
SNAPSHOT_INTERVAL = float(os.environ.get("SNAPSHOT_INTERVAL", 2))


class Set(Adapter):
    def start(self) -> None:
        self.elements = ReplSet()
        settings = SyncObjConf(
            journalFile=f"{self.directory}/journal", fullDumpFile=f"{self.directory}/snapshot",
            logCompactionMinTime=SNAPSHOT_INTERVAL, bindAddress=f"0.0.0.0:{PORT}", connectionRetryTime=0.5,
            autoTick=False, bindRetryTime=0.001)  # The constructor spins until the monotonic clock has passed this time.
        others = [f"{name}:{PORT}" for name in self.names if name != self.name]
        self.raft = SyncObj(f"{self.name}:{PORT}", others, settings, consumers=[self.elements])
        threading.Thread(target=self.tick, daemon=True).start()

    def tick(self) -> None:
        """The library's own thread would end with the one that calls `start`. Like it, this one survives errors."""
        while True:
            try:
                self.raft.doTick(0.05)
            except Exception:
                traceback.print_exc()
                time.sleep(0.05)

    def check(self) -> None:
        if not self.raft.isReady():
            raise OSError("the node has not caught up with a leader")

    def add(self, request: dict[str, Any]) -> None:
        try:
            self.elements.add(request["element"], sync=True, timeout=TIMEOUT)
        except SyncObjException as error:
            raise OSError(f"PySyncObj's error {error.errorCode}") from error

    def read(self, request: dict[str, Any]) -> dict[str, list[int]]:
        """The node's own copy, so that the final reads show a replica that differs from the others."""
        return {"value": sorted(self.elements.rawData())}


if __name__ == "__main__":
    Set().serve()
