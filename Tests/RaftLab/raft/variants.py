"""Other correct ways to write a node. The lab must accept all of them."""

from .node import Node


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
