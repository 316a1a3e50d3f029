"""The switches of reference.py, and the classes that each switch adds to the node."""

from . import disk_mistakes, mistakes, variants
from .node import Node

SWITCHES = {
    "pre-vote": [variants.PreVote, variants.CheckQuorum, variants.EmptyEntry],
    "empty-entry": [variants.EmptyEntry],
    "heartbeat-only": [variants.HeartbeatOnly],
    "batch-1": [variants.BatchOf1],
    "batch-10": [variants.BatchOf10],
    "batch-unlimited": [variants.UnlimitedBatch],
    "txn-in-log": [variants.TransactionsInLog],
    "few-sessions": [variants.SessionsOnlyForRetries],
    "eager-sync": [variants.EagerSync],
    "pipelining": [variants.Pipelining],
    "trusts-match": [variants.TrustsMatch],
    "noisy-logs": [variants.NoisyLogs],
}

# A bug's switch is named after its class: `fixed-timeout` for FixedTimeout.
MISTAKES = {
    "".join("-" + letter.lower() if letter.isupper() else letter for letter in name)[1:]: [value]
    for module in (mistakes, disk_mistakes)
    for name, value in vars(module).items()
    if name[0].isupper() and getattr(value, "__module__", None) == module.__name__
}
SWITCHES.update(MISTAKES)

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
