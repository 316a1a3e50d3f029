"""The planted bugs of reference.py, and where the lab finds them."""

from typing import NamedTuple


class Bug(NamedTuple):
    switch: str
    step: int
    # A schedule of the step that aims at the bug, and a seed with which it shows the bug.
    schedule: str
    seed: int
    # The anomaly that Eddy must report first.
    anomaly: str
    description: str


MINORITY = "committed-without-majority"

BUGS = [
    Bug("fixed-timeout", 1, "quiet", 1, "no-leader", "has no random election timeout"),
    Bug("votes-twice", 1, "ballot", 1, "two-votes", "votes twice in a term"),
    Bug("vote-counted-twice", 1, "ballot", 1, "leader-without-votes", "counts a duplicate vote"),
    Bug("old-vote-counted", 1, "old-votes", 1, "leader-without-votes", "counts a vote of an earlier term"),
    Bug("answer-dropped", 2, "healthy", 1, "requests-unanswered", "forwards a request and drops the reply"),
    Bug("zero-is-missing", 2, "healthy", 1, "wrong-error", "takes a stored 0 for a missing key"),
    Bug("cas-on-arrival", 2, "contention", 1, "nonlinearizable", "decides a `cas` when it arrives"),
    Bug("match-is-log-end", 2, "contention", 1, MINORITY, "takes any acknowledgment for the whole log"),
    Bug("wrong-follower-credited", 2, "short-cuts", 1, MINORITY, "credits a reply to another follower"),
    Bug("no-log-check", 3, "isolate", 1, "leader-lacks-committed", "votes without comparing logs"),
    Bug("longer-log-wins", 3, "churn", 1, "leader-lacks-committed", "compares logs by length"),
    Bug("no-term-check", 3, "isolate", 1, "logs-do-not-match", "ignores `prevLogTerm`"),
    Bug("heartbeat-unchecked", 3, "isolate", 1, "applied-differs", "skips the log check for heartbeats"),
    Bug("commit-beyond-match", 3, "isolate", 1, "applied-differs", "commits entries that it has not compared"),
    Bug("reply-by-index", 3, "isolate", 1, "altered", "answers a client with another entry's result"),
    Bug("commits-old-term", 3, "figure-8", 1, "old-term-committed", "commits an old term by counting replicas"),
    Bug("match-not-reset", 3, "reelection", 1, MINORITY, "keeps `matchIndex` from its last term as leader"),
    Bug("slow-backtracking", 3, "long-repair", 1, "follower-behind", "goes back one entry per round trip"),
    Bug("duplicate-executed", 4, "loss", 1, "duplicate-elements", "executes a retried request again"),
    Bug("always-truncates", 4, "late", 1, MINORITY, "truncates its log at every append"),
    Bug("old-rejection-counted", 4, "old-rejections", 1, "crashed", "lowers `nextIndex` for a stale rejection"),
    Bug("old-reply-counted", 4, "old-replies", 1, MINORITY, "counts an acknowledgment of an earlier term"),
    Bug("vote-not-saved", 5, "bounce", 1, "two-votes", "forgets its vote at a restart"),
    Bug("term-not-saved", 5, "bounce", 1, "term-went-back", "forgets its term at a restart"),
    Bug("no-sync", 5, "power-loss", 1, "term-went-back", "never calls fsync"),
    Bug("no-compaction", 6, "follower-away", 1, "directory-too-large", "takes no snapshots"),
    Bug("snapshot-has-current-term", 6, "churn5", 1, "applied-differs", "stores its current term in a snapshot"),
    Bug("old-snapshot-installed", 6, "old-snapshots", 1, "snapshot-went-back", "installs an older snapshot"),
    Bug("snapshot-drops-log", 6, "crossing-snapshots", 2, MINORITY, "drops the entries after an installed snapshot"),
    Bug("local-read", 7, "isolate", 1, "deposed-leader-answered", "reads without confirming that it leads"),
    Bug("reads-in-log", 7, "speed", 1, "reads-in-log", "appends an entry for each read"),
    Bug("no-batches", 7, "speed", 1, "too-many-messages", "sends messages for each request"),
]
