from .log import Log
from .replication import Replication


class Snapshots(Replication):
    """Compacts the log, and sends the snapshot to a follower that needs a compacted entry (section 7)."""

    def state_fields(self):
        fields = super().state_fields()
        if self.runtime.snapshot_entries:
            fields.update(snapshot=f"{self.log.base}:{self.log.base_term}", applied=self.commit, state=self.machine.checksum())
        return fields

    def commit_through(self, index):
        super().commit_through(index)
        if self.runtime.snapshot_entries and self.commit - self.log.base >= self.runtime.snapshot_entries:
            self.take_snapshot()

    def take_snapshot(self):
        self.log = Log(self.commit, self.log.term_at(self.commit), self.machine.snapshot(), self.log.after(self.commit))
        self.store()

    def send_entries(self, peer, prev):
        log = self.log
        if log.snapshot and prev < log.base:
            self.send(peer, "install", serial=self.serial, base=log.base, base_term=log.base_term, snapshot=log.snapshot)
        else:
            super().send_entries(peer, prev)

    def on_install(self, src, body):
        if not self.accept_leader(src, body):
            return
        base, base_term = body["base"], body["base_term"]
        if self.needs_snapshot(base):
            self.log = Log(base, base_term, body["snapshot"], self.entries_to_keep(base, base_term))
            self.machine, self.commit = self.machine_class(body["snapshot"]), base
            self.store()
        self.send(src, "appended", serial=body["serial"], ok=True, match=base)

    def needs_snapshot(self, base):
        return base > self.commit

    def entries_to_keep(self, base, base_term):
        """The node may already have acknowledged entries that follow the snapshot."""
        return self.log.after(base) if base >= self.log.base and self.log.contains(base, base_term) else []
