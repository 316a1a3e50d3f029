from .elections import Elections
from .machine import Machine


class Progress:
    """What a leader knows about one follower."""

    def __init__(self, next_index):
        self.next, self.match = next_index, 0
        # The serial numbers of the last message to the follower, and of the latest message that it has answered.
        self.sent = self.answered = 0


class Replication(Elections):
    """Copies the leader's log to the followers, and commits and applies entries (sections 5.3 and 5.4)."""

    entries_per_message = 64
    machine_class = Machine

    def __init__(self, runtime):
        super().__init__(runtime)
        self.machine, self.commit = self.machine_class(self.log.snapshot), self.log.base
        self.followers = {}
        self.serial = 0

    def state_fields(self):
        return {**super().state_fields(), "log": self.log.outline(), "commit": self.commit}

    def commit_through(self, index):
        while self.commit < index:
            self.commit += 1
            if request := self.log.entry_at(self.commit)[1]:
                self.apply(request)

    def apply(self, request):
        return self.machine.execute_once(request)

    # The leader

    def become_leader(self):
        super().become_leader()
        self.followers = {peer: Progress(self.log.last + 1) for peer in self.peers}

    def heartbeat(self):
        super().heartbeat()
        for peer in self.peers:
            self.replicate(peer)

    def append(self, request):
        self.log.entries.append([self.term, request])
        self.store()
        self.advance_commit()

    def send_news(self):
        for peer in self.peers:
            self.send_batch(peer)

    def send_batch(self, peer):
        """Keeps one message in flight, so entries accumulate during a round trip. A heartbeat replaces a lost message."""
        follower = self.followers[peer]
        if follower.answered == follower.sent and self.has_news_for(follower):
            self.replicate(peer)

    def has_news_for(self, follower):
        return follower.next <= self.log.last

    def replicate(self, peer):
        self.serial += 1
        self.followers[peer].sent = self.serial
        self.send_entries(peer, self.followers[peer].next - 1)

    def send_entries(self, peer, prev):
        self.send(
            peer, "append", serial=self.serial, prev=prev, prev_term=self.log.term_at(prev),
            entries=self.log.after(prev)[: self.entries_per_message], commit=self.commit,
        )

    def on_appended(self, src, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        follower = self.followers[src]
        follower.answered = max(follower.answered, body["serial"])
        if body["ok"]:
            self.note_match(follower, body["match"])
            self.advance_commit()
        elif body["prev"] == follower.next - 1:
            # Any other rejection is late or a duplicate.
            follower.next = body["hint"] + 1
        self.send_batch(src)

    def note_match(self, follower, index):
        follower.match, follower.next = max(follower.match, index), max(follower.next, index + 1)

    def advance_commit(self):
        matches = [self.log.last, *(follower.match for follower in self.followers.values())]
        index = min(self.log.last, sorted(matches)[-self.majority])
        if index > self.commit and self.may_commit(index):
            self.commit_through(index)

    def may_commit(self, index):
        """An entry of an earlier term can be overwritten even if a majority has it (Figure 8)."""
        return self.log.term_at(index) == self.term

    # A follower

    def accept_leader(self, src, body):
        if body["term"] < self.term:
            # The sender may lead the current term by now, and must not take this for a reply to one of its new messages.
            self.send(src, "outdated")
            return False
        self.follow(src)
        return True

    def on_outdated(self, src, body):
        """Only the message's term matters."""

    def on_append(self, src, body):
        if not self.accept_leader(src, body):
            return
        prev = body["prev"]
        if not self.continues_log(body):
            self.send(src, "appended", serial=body["serial"], ok=False, prev=prev, hint=self.hint(prev))
            return
        self.merge(prev, body["entries"])
        match = prev + len(body["entries"])
        self.follow_commit(body["commit"], match)
        self.send(src, "appended", serial=body["serial"], ok=True, match=match)

    def continues_log(self, body):
        return self.log.contains(body["prev"], body["prev_term"])

    def hint(self, prev):
        """The `prev` that the leader should try next. It skips the whole conflicting term."""
        if prev > self.log.last:
            return self.log.last
        term = self.log.term_at(prev)
        while prev > self.log.base and self.log.term_at(prev) == term:
            prev -= 1
        return prev

    def merge(self, prev, entries):
        """Truncates only at a conflict, because a late message must not remove newer entries."""
        for index, entry in enumerate(entries, prev + 1):
            if not self.log.contains(index, entry[0]):
                self.log.truncate_after(index - 1)
                self.log.entries.append(entry)
                self.store()

    def follow_commit(self, leader_commit, match):
        """The entries after `match` may be left over from another leader."""
        self.commit_through(min(leader_commit, match))
