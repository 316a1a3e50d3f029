"""The planted bugs. Each class overrides one decision of the correct node."""

import sys
import time

from .machine import NO_LEADER, Machine, is_read
from .node import Node
from .requests import Requests
from .variants import SessionsOnlyForRetries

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


class TimeoutDrawnOnce(Node):
    timeout = None

    def reset_election_timer(self):
        self.timeout = self.timeout or self.runtime.election_timeout * self.runtime.random(1, 2)
        self.runtime.set_timer(self.timeout)


class ReplyTermIgnored(Node):
    def on_message(self, src, body):
        if body["type"] not in ("vote", "outdated") or body["term"] <= self.term:
            super().on_message(src, body)


class VoteCleared(Node):
    def follow(self, leader):
        super().follow(leader)
        self.vote = None


class DenialResetsTimer(Node):
    def on_request_vote(self, src, body):
        super().on_request_vote(src, body)
        if self.role != "leader":
            self.reset_election_timer()


class TwoVotesWin(Node):
    def count_vote(self, voter):
        self.majority = 2
        super().count_vote(voter)


class HeartbeatKeepsTimer(Node):
    def follow(self, leader):
        self.role, self.leader = "follower", leader


class FrequentHeartbeats(Node):
    def heartbeat(self):
        super().heartbeat()
        if self.role == "leader":
            self.runtime.set_timer(self.runtime.election_timeout / 8)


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


class ZeroOmitted(Node):
    def answer(self, caller, result):
        super().answer(caller, {name: value for name, value in result.items() if value != 0})


class TermInReply(Node):
    def answer(self, caller, result):
        super().answer(caller, {**result, "term": self.term})


class ErrorAfterForward(Node):
    def send(self, peer, kind, **fields):
        super().send(peer, kind, **fields)
        if kind == "forward":
            self.answer(fields["caller"], NO_LEADER)


class ReplyBeforeCommit(Node):
    def submit(self, request, caller):
        super().submit(request, caller)
        if request["type"] == "write":
            self.answer(caller, {"type": "write_ok"})


class FollowerReads(Node):
    def on_read(self, src, body):
        if self.role == "leader":
            super().on_read(src, body)
        else:
            self.runtime.send(src, {**self.machine.execute(body), "in_reply_to": body["msg_id"]})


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


class TermAndLengthRequired(Node):
    def is_up_to_date(self, body):
        return body["last_term"] >= self.log.last_term and body["last"] >= self.log.last


class LengthIgnored(Node):
    def is_up_to_date(self, body):
        return body["last_term"] >= self.log.last_term


class DeposedWithoutTimer(Node):
    def step_down(self):
        was_leader = self.role == "leader"
        super().step_down()
        if was_leader:
            self.runtime.set_timer(self.runtime.election_timeout * 1000)


class ConflictKept(Node):
    def merge(self, prev, entries):
        known = self.log.last - prev
        super().merge(prev + known, entries[known:])


class ErrorAtStepDown(Node):
    def step_down(self):
        for caller in self.callers.values():
            self.answer(caller, NO_LEADER)
        super().step_down()


class ListNotCopied(Node):
    class machine_class(Machine):
        def execute_step(self, function, key, element):
            if function == "r":
                return super().execute_step(function, key, element)
            self.values.setdefault(str(key), []).append(element)
            return [function, key, element]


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


class CommitLowered(SessionsOnlyForRetries):
    def follow_commit(self, leader_commit, match):
        self.commit = min(self.commit, leader_commit)
        super().follow_commit(leader_commit, match)


class SessionCheckedOnArrival(Node):
    def submit(self, request, caller):
        if not is_read(request) and request["seq"] <= self.machine.sessions.get(request["client"], [-1])[0]:
            self.answer(caller, self.machine.execute_once(request))
        else:
            super().submit(request, caller)

    def apply(self, request):
        if not is_read(request):
            self.machine.sessions.pop(request["client"], None)
        super().apply(request)


class SessionsOnlyOnLeader(Node):
    def become_leader(self):
        self.machine.sessions.clear()
        super().become_leader()


class OldSeqExecuted(Node):
    def apply(self, request):
        if request["seq"] < self.machine.sessions.get(request["client"], [-1])[0]:
            del self.machine.sessions[request["client"]]
        super().apply(request)


class SessionByMessage(Node):
    def on_txn(self, src, body):
        super().on_txn(src, {**body, "client": src, "seq": body["msg_id"]})


class SessionRequired(Node):
    def on_txn(self, src, body):
        super().on_txn(src, {"client": "", "seq": 0, **body})


class ForwardDenied(Node):
    def on_forward(self, src, body):
        if self.role == "leader":
            super().on_forward(src, body)
        else:
            self.answer(body["caller"], NO_LEADER)


class MatchLowered(Node):
    def note_match(self, follower, index):
        follower.match, follower.next = index, index + 1


class NoOutdatedMessage(Node):
    def on_append(self, src, body):
        if body["term"] < self.term:
            self.send(src, "appended", serial=body["serial"], ok=False, prev=body["prev"], hint=self.hint(body["prev"]))
        else:
            super().on_append(src, body)


class SessionKeepsReplyId(Node):
    class machine_class(Machine):
        def execute(self, request):
            return {**super().execute(request), "in_reply_to": request["msg_id"]}

    def submit(self, request, caller):
        super().submit({**request, "msg_id": caller[2]}, caller)

    def answer(self, caller, result):
        if caller[0] == self.me:
            self.runtime.send(caller[1], {"in_reply_to": caller[2], **result})
        else:
            super().answer(caller, result)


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


class VoteSavedOnlyWithTerm(Node):
    """Stores a vote only if the same message has raised the term."""

    skips_store = False

    def on_message(self, src, body):
        self.skips_store = body["type"] == "request_vote" and body["term"] == self.term
        super().on_message(src, body)
        self.skips_store = False

    def store(self):
        if not self.skips_store:
            super().store()


class StateLineBeforeLoad(Node):
    def restore(self, stored):
        print("role=follower term=0 vote=- log=- commit=0", file=sys.stderr, flush=True)
        # Eddy checks a state only when the node waits, as it would for `init`.
        time.sleep(0.001)
        super().restore(stored)


class LeaderLogNotSaved(Node):
    def store(self):
        if self.role != "leader":
            super().store()


class LogNotAppliedAgain(Node):
    def __init__(self, runtime):
        store = runtime.store
        runtime.store = lambda state: store({**state, "applied": self.commit})
        super().__init__(runtime)
        self.commit = (runtime.load() or {}).get("applied", 0)


class RestartsAsLeader(Node):
    def __init__(self, runtime):
        store = runtime.store
        runtime.store = lambda state: store({**state, "role": self.role})
        super().__init__(runtime)
        if (runtime.load() or {}).get("role") == "leader":
            self.become_leader()
            self.heartbeat()
            self.log_state()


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


class SnapshotNotCopied(Node):
    class machine_class(Machine):
        def snapshot(self):
            return {**super().snapshot(), "values": self.values}


class SnapshotWithoutSessions(Node):
    class machine_class(Machine):
        def snapshot(self):
            return {**super().snapshot(), "sessions": {}}


class SnapshotNotLoaded(Node):
    def __init__(self, runtime):
        super().__init__(runtime)
        self.machine = Machine()


class SnapshotChangesKeys(Node):
    class machine_class(Machine):
        def __init__(self, snapshot=None):
            super().__init__(snapshot)
            self.values = {repr(key): value for key, value in self.values.items()}


class ChecksumByHash(Node):
    class machine_class(Machine):
        def checksum(self):
            return abs(hash(str(super().checksum())))


class InstallNotSaved(Node):
    def on_install(self, src, body):
        self.store = lambda: None
        super().on_install(src, body)
        del self.store


class OverlapNotHandled(Node):
    def continues_log(self, body):
        return body["prev"] <= self.log.last and self.log.term_at(body["prev"]) == body["prev_term"]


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


class EarlyRead(Node):
    def knows_commit(self):
        return True


class AnyReplyConfirms(Node):
    def submit_read(self, request, caller):
        self.serial += 1
        super().submit_read(request, caller)

    def on_appended(self, src, body):
        if self.role == "leader" and body["term"] == self.term:
            self.followers[src].heard_at = self.serial
        super().on_appended(src, body)

    def has_led_after(self, serial):
        return 1 + sum(getattr(follower, "heard_at", -1) >= serial for follower in self.followers.values()) >= self.majority


class PreviousMessageConfirms(Node):
    def has_led_after(self, serial):
        return super().has_led_after(serial - 1)


class OneReplyConfirms(Node):
    def has_led_after(self, serial):
        return any(follower.answered > serial for follower in self.followers.values())


class ReadsAnsweredAtStepDown(Node):
    def step_down(self):
        for _, request, caller in self.reads:
            self.answer(caller, self.machine.execute(request))
        super().step_down()


class CasFailsLocally(Node):
    def submit(self, request, caller):
        if request["type"] == "cas" and (result := Machine(self.machine.snapshot()).execute(request))["type"] == "error":
            self.answer(caller, result)
        else:
            super().submit(request, caller)


class ReadChangesSession(Node):
    class machine_class(Machine):
        def execute(self, request):
            result = super().execute(request)
            if is_read(request):
                self.sessions[request["client"]] = (request["seq"], result)
            return result

        def checksum(self):
            return super().checksum() + sum(seq for seq, _ in self.sessions.values())


class HeartbeatWaitsForReply(Node):
    def replicate(self, peer):
        if self.followers[peer].answered == self.followers[peer].sent:
            super().replicate(peer)


class ForwardedReadsInLog(Node):
    def submit_read(self, request, caller):
        if caller[0] == self.me:
            super().submit_read(request, caller)
        else:
            Requests.submit(self, request, caller)
