"""The planted bugs. Each class overrides one decision of the correct node."""

from .machine import Machine
from .node import Node
from .requests import Requests

# Step 1


class FixedTimeout(Node):
    def reset_election_timer(self):
        self.runtime.set_timer(self.runtime.election_timeout)


class VotesTwice(Node):
    def may_vote_for(self, candidate):
        return self.role == "follower"


class VoteCountedTwice(Node):
    def on_vote(self, src, body):
        if self.role == "candidate" and body["term"] == self.term and body["granted"]:
            self.count_vote(src)


class OldVoteCounted(Node):
    def on_vote(self, src, body):
        super().on_vote(src, {**body, "term": self.term})


# Step 2


class MatchIsLogEnd(Node):
    def note_match(self, follower, index):
        super().note_match(follower, index)
        follower.match = self.log.last


class CasOnArrival(Node):
    def submit(self, request, caller):
        if request["type"] != "cas":
            super().submit(request, caller)
        elif (result := Machine(self.machine.snapshot()).execute(request))["type"] == "error":
            self.answer(caller, result)
        else:
            super().submit(request, caller)

    def apply(self, request):
        if request["type"] == "cas":
            # The comparison is not repeated.
            request = {**request, "from": self.machine.values[str(request["key"])]}
        super().apply(request)


class AnswerDropped(Node):
    def on_answer(self, src, body):
        pass


class ZeroIsMissing(Node):
    class machine_class(Machine):
        def exists(self, key):
            return bool(self.values.get(key))


class WrongFollowerCredited(Node):
    """Like a callback that captures a loop's variable, it sees the follower that the leader last sent to."""

    def replicate(self, peer):
        self.captured = self.followers[peer]
        super().replicate(peer)

    def note_match(self, follower, index):
        follower.next = max(follower.next, index + 1)
        self.captured.match = max(self.captured.match, index)


# Step 3


class NoLogCheck(Node):
    def is_up_to_date(self, body):
        return True


class LongerLogWins(Node):
    def is_up_to_date(self, body):
        return body["last"] >= self.log.last


class NoTermCheck(Node):
    def continues_log(self, body):
        return body["prev"] <= self.log.last


class HeartbeatUnchecked(Node):
    def continues_log(self, body):
        return not body["entries"] or super().continues_log(body)

    def follow_commit(self, leader_commit, match):
        super().follow_commit(leader_commit, min(match, self.log.last))


class CommitBeyondMatch(Node):
    # The bug is harmless if every message reaches the end of the leader's log.
    entries_per_message = 2

    def follow_commit(self, leader_commit, match):
        super().follow_commit(leader_commit, self.log.last)


class MatchNotReset(Node):
    def become_leader(self):
        earlier = self.followers
        super().become_leader()
        for peer, follower in earlier.items():
            self.followers[peer].match = follower.match


class CommitsOldTerm(Node):
    def may_commit(self, index):
        return True


class ReplyByIndex(Node):
    def step_down(self):
        callers = self.callers
        super().step_down()
        self.callers = callers


class SlowBacktracking(Node):
    def hint(self, prev):
        return prev - 1


# Step 4


class AlwaysTruncates(Node):
    def merge(self, prev, entries):
        if self.log.base <= prev < self.log.last:
            self.log.truncate_after(prev)
            self.store()
        super().merge(prev, entries)


class OldReplyCounted(Node):
    def on_appended(self, src, body):
        super().on_appended(src, {**body, "term": self.term})

    def send_entries(self, peer, prev):
        super().send_entries(peer, min(prev, self.log.last))


class OldRejectionCounted(Node):
    def on_appended(self, src, body):
        if self.role == "leader" and body["term"] == self.term and not body["ok"]:
            self.followers[src].next = min(self.followers[src].next - 1, body["hint"] + 1)
            self.replicate(src)
        else:
            super().on_appended(src, body)


class DuplicateExecuted(Node):
    def apply(self, request):
        self.machine.sessions.clear()
        super().apply(request)


# Step 5


class VoteNotSaved(Node):
    def restore(self, stored):
        super().restore({**stored, "vote": None})


class TermNotSaved(Node):
    def restore(self, stored):
        super().restore(stored)
        self.term, self.vote = self.log.last_term, None


class NoSync(Node):
    def __init__(self, runtime):
        runtime.sync = lambda descriptor: None
        super().__init__(runtime)


# Step 6


class NoCompaction(Node):
    def take_snapshot(self):
        pass


class OldSnapshotInstalled(Node):
    def needs_snapshot(self, base):
        return True


class SnapshotDropsLog(Node):
    def entries_to_keep(self, base, base_term):
        return []


class SnapshotHasCurrentTerm(Node):
    def take_snapshot(self):
        super().take_snapshot()
        self.log.base_term = self.term
        self.store()


# Step 7


class LocalRead(Node):
    def submit_read(self, request, caller):
        self.answer(caller, self.machine.execute(request))


class ReadsInLog(Node):
    def submit_read(self, request, caller):
        Requests.submit(self, request, caller)


class NoBatches(Node):
    def send_news(self):
        for peer in self.peers:
            self.replicate(peer)
