"""The planted bugs of reference.py, and where the lab finds them."""

from typing import NamedTuple


class Bug(NamedTuple):
    # Switches of reference.py, joined by "+".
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
    Bug("vote-cleared", 1, "late-rivals", 1, "two-votes", "clears its vote at a heartbeat"),
    Bug("denial-resets-timer", 1, "old-requests", 1, "no-leader", "resets its timer when it denies a vote"),
    Bug("two-votes-win", 1, "no-majority", 1, "leader-without-votes", "takes two of five for a majority"),
    Bug("timeout-drawn-once", 1, "no-majority", 1, "constant-timeout", "draws its election timeout only once"),
    Bug("heartbeat-keeps-timer", 1, "quiet", 1, "needless-election", "keeps its timer running at a heartbeat"),
    Bug("frequent-heartbeats", 1, "quiet", 1, "too-many-messages", "sends eight heartbeats per timeout"),
    Bug("answer-dropped", 2, "healthy", 1, "requests-unanswered", "forwards a request and drops the reply"),
    Bug("zero-is-missing", 2, "healthy", 1, "wrong-error", "takes a stored 0 for a missing key"),
    Bug("cas-on-arrival", 2, "contention", 1, "nonlinearizable", "decides a `cas` when it arrives"),
    Bug("match-is-log-end", 2, "contention", 1, MINORITY, "takes any acknowledgment for the whole log"),
    Bug("wrong-follower-credited", 2, "short-cuts", 1, MINORITY, "credits a reply to another follower"),
    Bug("zero-omitted", 2, "healthy", 1, "requests-unanswered", "omits the value 0 from a reply"),
    Bug("term-in-reply", 2, "healthy", 1, "requests-unanswered", "adds `term` to a client's reply"),
    Bug("error-after-forward", 2, "healthy", 1, "nonlinearizable", "sends error 11 for a request that it forwards"),
    Bug("follower-reads", 2, "healthy", 1, "nonlinearizable", "answers a read as a follower"),
    Bug("reply-before-commit", 2, "short-cuts", 1, "acknowledged-without-commit", "replies before it commits"),
    Bug("no-log-check", 3, "isolate", 1, "leader-lacks-committed", "votes without comparing logs"),
    Bug("longer-log-wins", 3, "churn", 1, "leader-lacks-committed", "compares logs by length"),
    Bug("no-term-check", 3, "isolate", 1, "logs-do-not-match", "ignores `prevLogTerm`"),
    Bug("heartbeat-unchecked", 3, "isolate", 1, "applied-differs", "skips the log check for heartbeats"),
    Bug("commit-beyond-match", 3, "isolate", 1, "applied-differs", "commits entries that it has not compared"),
    Bug("reply-by-index", 3, "isolate", 1, "altered", "answers a client with another entry's result"),
    Bug("commits-old-term", 3, "figure-8", 1, "old-term-committed", "commits an old term by counting replicas"),
    Bug("match-not-reset", 3, "reelection", 1, MINORITY, "keeps `matchIndex` from its last term as leader"),
    Bug("match-not-reset+pre-vote", 3, "hub-reelection", 1, MINORITY, "has pre-vote, and keeps `matchIndex`"),
    Bug("slow-backtracking", 3, "long-repair", 1, "follower-behind", "goes back one entry per round trip"),
    Bug("list-not-copied", 3, "transactions", 1, "future-read", "replies with a list that it then changes"),
    Bug("term-and-length-required", 3, "bare-majority", 1, "no-leader", "denies its vote to a newer but shorter log"),
    Bug("length-ignored", 3, "short-log", 1, "leader-lacks-committed", "compares only the last terms of logs"),
    Bug("deposed-without-timer", 3, "stale-candidate", 1, "no-leader", "has no election timer after it steps down"),
    Bug("conflict-kept", 3, "isolate", 1, "logs-do-not-match", "never deletes a conflicting entry"),
    Bug("error-at-step-down", 3, "lost-replies", 1, "G1a", "sends error 11 to its callers when it steps down"),
    Bug("duplicate-executed", 4, "loss", 1, "duplicate-elements", "executes a retried request again"),
    Bug("always-truncates", 4, "late", 1, MINORITY, "truncates its log at every append"),
    Bug("old-rejection-counted", 4, "old-rejections", 1, "crashed", "lowers `nextIndex` for a stale rejection"),
    Bug("old-reply-counted", 4, "old-replies", 1, MINORITY, "counts an acknowledgment of an earlier term"),
    Bug("old-reply-counted+pre-vote", 4, "hub-replies", 1, MINORITY, "has pre-vote, and counts an old acknowledgment"),
    Bug("commit-lowered", 4, "no-retries", 1, "duplicate-elements", "lowers its commit index for a late message"),
    Bug("session-checked-on-arrival", 4, "old-forwards", 1, "duplicate-elements", "checks a session only on arrival"),
    Bug("sessions-only-on-leader", 4, "lost-replies", 1, "duplicate-elements", "keeps sessions only as the leader"),
    Bug("old-seq-executed", 4, "old-forwards", 1, "duplicate-elements", "executes a request older than its session"),
    Bug("session-by-message", 4, "lost-replies", 1, "duplicate-elements", "identifies a request by `src` and `msg_id`"),
    Bug("session-required", 4, "no-retries", 1, "altered", "has one session for all requests without `client`"),
    Bug("forward-denied", 4, "old-forwards", 1, "G1a", "answers a forwarded request with error 11"),
    Bug("vote-not-saved", 5, "bounce", 1, "two-votes", "forgets its vote at a restart"),
    Bug("term-not-saved", 5, "bounce", 1, "term-went-back", "forgets its term at a restart"),
    Bug("no-sync", 5, "power-loss", 1, "term-went-back", "never calls fsync"),
    Bug("vote-saved-only-with-term", 5, "late-rivals", 3, "two-votes", "stores its vote only when the term changes"),
    Bug("state-line-before-load", 5, "all-killed", 1, "term-went-back", "prints its state before it loads its file"),
    Bug("leader-log-not-saved", 5, "power-loss", 1, MINORITY, "does not store its entries as the leader"),
    Bug("log-not-applied-again", 5, "all-killed", 1, "incompatible-order", "restores `applied` but no state machine"),
    Bug("send-before-store", 5, "mid-write", 1, "leader-without-votes", "sends before it stores and prints its state"),
    Bug("store-last", 5, "power-loss", 3, MINORITY, "prints its state and sends before it stores"),
    Bug("overwrites-in-place", 5, "mid-write", 1, "crashed", "overwrites its file in place"),
    Bug("no-file-sync", 5, "mid-write", 1, "crashed", "renames a file without fsync"),
    Bug("no-directory-sync", 5, "power-loss", 1, MINORITY, "does not fsync the directory"),
    Bug("leftover-file-kept", 5, "mid-write", 1, "crashed", "expects no temporary file after a crash"),
    Bug("torn-record-read", 5, "mid-write", 1, "crashed", "appends records without checksums"),
    Bug("log-saved-by-length", 5, "replaced-entries", 1, MINORITY, "stores its log only when the length changes"),
    Bug("no-compaction", 6, "follower-away", 1, "directory-too-large", "takes no snapshots"),
    Bug("snapshot-has-current-term", 6, "churn5", 1, "applied-differs", "stores its current term in a snapshot"),
    Bug("old-snapshot-installed", 6, "old-snapshots", 1, "snapshot-went-back", "installs an older snapshot"),
    Bug("snapshot-drops-log", 6, "crossing-snapshots", 2, MINORITY, "drops the entries after an installed snapshot"),
    Bug("snapshot-not-copied", 6, "late", 1, "applied-differs", "shares data between snapshot and state machine"),
    Bug("snapshot-without-sessions", 6, "old-forwards", 1, "applied-differs", "leaves the sessions out of a snapshot"),
    Bug("snapshot-in-second-file", 6, "mid-snapshot", 1, "applied-differs", "stores the shortened log before the snapshot"),
    Bug("snapshot-not-loaded", 6, "mid-snapshot", 1, "applied-differs", "restarts with an empty state machine"),
    Bug("snapshot-changes-keys", 6, "late", 1, "applied-differs", "has other keys after it loads a snapshot"),
    Bug("checksum-by-hash", 6, "late", 1, "applied-differs", "uses a hash that differs between processes"),
    Bug("overlap-not-handled", 6, "late", 1, "crashed", "looks up the term of a deleted entry"),
    Bug("install-not-saved+trusts-match", 6, "after-install", 1, "follower-behind", "does not store an installed snapshot"),
    Bug("installed-data-not-saved", 6, "power-loss", 1, "applied-differs", "stores only the index of an installed snapshot"),
    Bug("local-read", 7, "isolate", 1, "deposed-leader-answered", "reads without confirming that it leads"),
    Bug("reads-in-log", 7, "speed", 1, "reads-in-log", "appends an entry for each read"),
    Bug("no-batches", 7, "speed", 1, "too-many-messages", "sends messages for each request"),
    Bug("early-read", 7, "restarts", 1, "nonlinearizable", "reads before it commits an entry of its term"),
    Bug("any-reply-confirms", 7, "held-replies", 2, "nonlinearizable", "confirms a read with replies to older messages"),
    Bug("previous-message-confirms", 7, "paused-replies", 1, "nonlinearizable", "counts the last message before a read"),
    Bug("one-reply-confirms", 7, "minority-leader", 1, "deposed-leader-answered", "confirms a read with one of four peers"),
    Bug("reads-answered-at-step-down", 7, "held-replies", 1, "nonlinearizable", "answers queued reads when it steps down"),
    Bug("cas-fails-locally", 7, "restarts", 1, "wrong-error", "rejects a `cas` without the log"),
    Bug("read-changes-session", 7, "late", 1, "applied-differs", "stores a read in a session on the leader alone"),
    Bug("heartbeat-waits-for-reply", 7, "lost-heartbeat", 1, "needless-election", "sends no heartbeat until it has a reply"),
    Bug("forwarded-reads-in-log", 7, "speed", 1, "reads-in-log", "appends an entry for a forwarded read"),
]

# Mistakes that the tutorial warns of, and why the lab does not find them.
UNDETECTED = {
    "reply-term-ignored": "The node learns the term from the next request, which is as if the reply was lost.",
    "match-lowered": "The leader only resends entries.",
    "no-outdated-message": "A mistaken rejection usually only makes the leader resend entries.",
    "session-keeps-reply-id": "The client takes the reply for a late one, and a timeout is allowed during faults.",
    "restarts-as-leader": "The node still has its term and its log, so it acts much like a leader that was paused.",
    "install-not-saved": "A majority has stored the entries, and without `trusts-match` the leader resends the snapshot.",
}
