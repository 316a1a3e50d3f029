"""Other correct ways to write a node. The lab must accept all of them."""

import os

from .node import Node
from .requests import Requests


class EmptyEntry(Node):
    """Starts each term with an empty entry."""

    def become_leader(self):
        super().become_leader()
        self.append(None)


class CheckQuorum(Node):
    """A leader steps down if no majority has answered any of its last four heartbeats."""

    def become_leader(self):
        super().become_leader()
        self.heartbeat_serials = []

    def heartbeat(self):
        if len(self.heartbeat_serials) == 4 and not self.has_led_after(self.heartbeat_serials.pop(0)):
            self.step_down()
            return
        self.heartbeat_serials.append(self.serial)
        super().heartbeat()


class PreVote(Node):
    """Starts an election only if a majority has lost its leader and would vote for this node."""

    leader_seen_at = 0

    def follow(self, leader):
        super().follow(leader)
        self.leader_seen_at = self.runtime.now()

    def start_election(self):
        self.role, self.leader, self.supporters = "precandidate", None, set()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, "request_pre_vote", last=self.log.last, last_term=self.log.last_term)
        self.count_pre_vote(self.me)

    def on_request_pre_vote(self, src, body):
        silence = self.runtime.now() - self.leader_seen_at
        has_leader = self.role == "leader" or self.leader and silence < self.runtime.election_timeout
        self.send(src, "pre_vote", granted=body["term"] == self.term and not has_leader and self.is_up_to_date(body))

    def on_pre_vote(self, src, body):
        if self.role == "precandidate" and body["term"] == self.term and body["granted"]:
            self.count_pre_vote(src)

    def count_pre_vote(self, voter):
        self.supporters.add(voter)
        if len(self.supporters) >= self.majority:
            super().start_election()


class HeartbeatOnly(Node):
    """Sends entries only with heartbeats."""

    def send_batch(self, peer):
        pass


class BatchOf1(Node):
    entries_per_message = 1


class BatchOf10(Node):
    entries_per_message = 10


class UnlimitedBatch(Node):
    entries_per_message = None


class TransactionsInLog(Node):
    """Only a `read` bypasses the log."""

    def submit_read(self, request, caller):
        if request["type"] == "txn":
            Requests.submit(self, request, caller)
        else:
            super().submit_read(request, caller)


class SessionsOnlyForRetries(Node):
    """Executes a request that has no `client` without a session."""

    def on_request(self, src, body):
        super().on_request(src, {"client": "nobody", **body})

    on_read = on_write = on_cas = on_txn = on_request

    def apply(self, request):
        self.machine.sessions.pop("nobody", None)
        super().apply(request)


class EagerSync(Node):
    """Writes each change to the disk at once, so no two entries share an fsync."""

    def __init__(self, runtime):
        if runtime._directory:
            runtime.store = lambda state: runtime._replace_state_file(runtime._directory, state)
        super().__init__(runtime)


class Pipelining(Node):
    """Sends new entries without waiting for replies, unless the follower's last reply was a rejection."""

    def become_leader(self):
        self.streaming = set()
        super().become_leader()

    def send_batch(self, peer):
        if peer in self.streaming and self.followers[peer].next <= self.log.last:
            self.replicate(peer)
        else:
            super().send_batch(peer)

    def send(self, peer, kind, **fields):
        super().send(peer, kind, **fields)
        if kind == "append" and peer in self.streaming:
            self.followers[peer].next += len(fields["entries"])

    def on_appended(self, src, body):
        if self.role == "leader" and body["term"] == self.term:
            if body["ok"]:
                self.streaming.add(src)
            elif src in self.streaming:
                self.streaming.remove(src)
                self.followers[src].next = self.followers[src].match + 1
        super().on_appended(src, body)


class TrustsMatch(Node):
    """Never resends entries that a follower has acknowledged."""

    def replicate(self, peer):
        follower = self.followers[peer]
        follower.next = max(follower.next, follower.match + 1)
        super().replicate(peer)


class NoisyLogs(Node):
    """Prints each message between its state lines, with fields that have the same names."""

    def on_message(self, src, body):
        fields = " ".join(f"{name}={body[name]}" for name in ("term", "commit", "last", "granted") if name in body)
        os.write(2, f"DEBUG {self.role} got {body['type']} from {src}: {fields}\n{str(body)[:200]}\n".encode())
        super().on_message(src, body)
