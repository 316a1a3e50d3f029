from .log import Log


class Elections:
    """Terms, votes and roles (section 5.2), and the state that survives a restart."""

    def __init__(self, runtime):
        self.runtime = runtime
        self.me, self.peers = runtime.node_id, runtime.peers
        self.majority = (len(self.peers) + 1) // 2 + 1
        self.role, self.leader, self.voters = "follower", None, []
        self.term, self.vote, self.log = 0, None, Log()
        if stored := runtime.load():
            self.restore(stored)
        self.reset_election_timer()

    def store(self):
        self.runtime.store({"term": self.term, "vote": self.vote, "log": vars(self.log)})

    def restore(self, stored):
        self.term, self.vote, self.log = stored["term"], stored["vote"], Log(**stored["log"])

    def state_fields(self):
        return {"role": self.role, "term": self.term, "vote": self.vote}

    def log_state(self):
        self.runtime.log_state(**self.state_fields())

    def send(self, peer, kind, **fields):
        self.runtime.send(peer, {"type": kind, "term": self.term, **fields})

    def on_message(self, src, body):
        if body.get("term", 0) > self.term:
            self.step_down()
            self.term, self.vote = body["term"], None
            self.store()
        getattr(self, "on_" + body["type"])(src, body)
        self.log_state()

    def on_timer(self):
        if self.role == "leader":
            self.heartbeat()
        else:
            self.start_election()
        self.log_state()

    def reset_election_timer(self):
        self.runtime.set_timer(self.runtime.election_timeout * self.runtime.random(1, 2))

    def step_down(self):
        # Other roles keep their timer. Otherwise, a candidate with a stale log could delay the other nodes forever.
        if self.role == "leader":
            self.reset_election_timer()
        self.role, self.leader = "follower", None

    def follow(self, leader):
        self.role, self.leader = "follower", leader
        self.reset_election_timer()

    def start_election(self):
        self.role, self.leader, self.voters = "candidate", None, []
        self.term, self.vote = self.term + 1, self.me
        self.store()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, "request_vote", last=self.log.last, last_term=self.log.last_term)
        self.count_vote(self.me)

    def on_request_vote(self, src, body):
        granted = body["term"] == self.term and self.may_vote_for(src) and self.is_up_to_date(body)
        if granted:
            self.vote = src
            self.store()
            self.reset_election_timer()
        self.send(src, "vote", granted=granted)

    def may_vote_for(self, candidate):
        return self.vote in (None, candidate)

    def is_up_to_date(self, body):
        """The election restriction (section 5.4.1)."""
        return (body["last_term"], body["last"]) >= (self.log.last_term, self.log.last)

    def on_vote(self, src, body):
        if self.role == "candidate" and body["term"] == self.term and body["granted"] and src not in self.voters:
            self.count_vote(src)

    def count_vote(self, voter):
        self.voters.append(voter)
        if len(self.voters) >= self.majority:
            self.become_leader()
            self.heartbeat()

    def become_leader(self):
        self.role, self.leader = "leader", self.me

    def heartbeat(self):
        self.runtime.set_timer(self.runtime.election_timeout / 3)
