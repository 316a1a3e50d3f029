"""The switches of reference.py, and the classes that each switch adds to the node."""

from . import mistakes, variants
from .node import Node

SWITCHES = {
    "pre-vote": [variants.PreVote, variants.CheckQuorum, variants.EmptyEntry],
    "empty-entry": [variants.EmptyEntry],
    "heartbeat-only": [variants.HeartbeatOnly],
    "fixed-timeout": [mistakes.FixedTimeout],
    "votes-twice": [mistakes.VotesTwice],
    "vote-counted-twice": [mistakes.VoteCountedTwice],
    "old-vote-counted": [mistakes.OldVoteCounted],
    "match-is-log-end": [mistakes.MatchIsLogEnd],
    "cas-on-arrival": [mistakes.CasOnArrival],
    "answer-dropped": [mistakes.AnswerDropped],
    "zero-is-missing": [mistakes.ZeroIsMissing],
    "wrong-follower-credited": [mistakes.WrongFollowerCredited],
    "no-log-check": [mistakes.NoLogCheck],
    "longer-log-wins": [mistakes.LongerLogWins],
    "no-term-check": [mistakes.NoTermCheck],
    "heartbeat-unchecked": [mistakes.HeartbeatUnchecked],
    "commit-beyond-match": [mistakes.CommitBeyondMatch],
    "match-not-reset": [mistakes.MatchNotReset],
    "commits-old-term": [mistakes.CommitsOldTerm],
    "reply-by-index": [mistakes.ReplyByIndex],
    "slow-backtracking": [mistakes.SlowBacktracking],
    "always-truncates": [mistakes.AlwaysTruncates],
    "old-reply-counted": [mistakes.OldReplyCounted],
    "old-rejection-counted": [mistakes.OldRejectionCounted],
    "duplicate-executed": [mistakes.DuplicateExecuted],
    "vote-not-saved": [mistakes.VoteNotSaved],
    "term-not-saved": [mistakes.TermNotSaved],
    "no-sync": [mistakes.NoSync],
    "no-compaction": [mistakes.NoCompaction],
    "old-snapshot-installed": [mistakes.OldSnapshotInstalled],
    "snapshot-drops-log": [mistakes.SnapshotDropsLog],
    "snapshot-has-current-term": [mistakes.SnapshotHasCurrentTerm],
    "local-read": [mistakes.LocalRead],
    "reads-in-log": [mistakes.ReadsInLog],
    "no-batches": [mistakes.NoBatches],
}

# A student's node after each step. It still has the bugs that later steps deal with.
SWITCHES["step-6"] = [mistakes.ReadsInLog, mistakes.NoBatches]
SWITCHES["step-5"] = [*SWITCHES["step-6"], mistakes.NoCompaction]
SWITCHES["step-4"] = [*SWITCHES["step-5"], mistakes.TermNotSaved, mistakes.NoSync]
SWITCHES["step-3"] = [*SWITCHES["step-4"], mistakes.DuplicateExecuted, mistakes.AlwaysTruncates]
SWITCHES["step-2"] = [
    *SWITCHES["step-3"], mistakes.NoLogCheck, mistakes.NoTermCheck, mistakes.CommitsOldTerm, mistakes.ReplyByIndex,
    mistakes.SlowBacktracking,
]


def node_class(switches):
    classes = dict.fromkeys(added for switch in switches for added in SWITCHES[switch])
    return type("SwitchedNode", (*classes, Node), {})
