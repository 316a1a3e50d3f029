#!/usr/bin/env python3
"""A Raft node that stays a follower forever. Test it with `eddy challenge raft-1 --bin ./node.py`."""

from __future__ import annotations

import sys

from runtime import Runtime, run

TYPE_CHECKING = False
if TYPE_CHECKING:
    from runtime import Body


class Node:
    def __init__(self, runtime: Runtime) -> None:
        self.runtime = runtime
        self.role = "follower"
        self.term = 0
        self.vote: str | None = None
        self.reset_election_timer()
        self.log_state()

    def on_timer(self) -> None:
        """Runs when the timer expires. In Raft, a follower then starts an election (section 5.2 of the paper)."""
        self.reset_election_timer()
        self.log_state()

    def on_message(self, src: str, body: Body) -> None:
        """Runs for each message from another node or from a client."""
        if src not in self.runtime.peers:
            self.runtime.send(src, {"type": "error", "in_reply_to": body["msg_id"], "code": 11, "text": "no leader"})
        self.log_state()

    def reset_election_timer(self) -> None:
        timeout = self.runtime.election_timeout
        self.runtime.set_timer(self.runtime.random(timeout, 2 * timeout))

    def log_state(self) -> None:
        """Prints the state line, on which Eddy checks Raft's invariants."""
        self.runtime.log_state(role=self.role, term=self.term, vote=self.vote)


if __name__ == "__main__":
    run(Node, directory=sys.argv[-1] if len(sys.argv) > 1 else None)
