"""A Raft node in layers. Each class extends the class before it: Elections, Replication, Snapshots, Requests, Node.

Each decision of the protocol is a small method, so that a variant or a planted bug can override just that decision.
Section numbers refer to the Raft paper, https://raft.github.io/raft.pdf.
"""
