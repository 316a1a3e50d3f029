#!/usr/bin/env python3
"""Measures how the cost of broadcast grows with nodes and operations, and writes Benchmarks/Results/scale.md.

Run it with `make scale`, which builds what it needs.
"""

from bench import DOCUMENTS, Results
from simulation import simulate

MARKDOWN = DOCUMENTS / "scale.md"

# Nodes, operations per second, and seconds. Every read returns all values, so the output of a run grows with
# the square of its operations, and a run keeps at most 256 MiB of messages.
BY_NODES = [(5, 100, 20), (25, 100, 20), (100, 100, 20), (250, 100, 20)]
BY_RATE = [(25, 10, 20), (25, 100, 20), (25, 1_000, 20), (25, 5_000, 3)]


def measure(results, title, settings):
    results.table(
        title, "nodes", "operations per second", "seconds", "messages in the first second",
        "messages per second afterward", "KiB per second afterward", "busiest node's share", "median latency",
        "maximum latency", "memory per node")
    for nodes, rate, seconds in settings:
        run = simulate(
            "broadcast", with_traffic=True, node_count=nodes, rate=rate, latency=100, time_limit=seconds)
        results.row(
            f"{nodes:,}", f"{rate:,}", seconds, f"{run.traffic.first_second:,}", f"{run.traffic.messages:,.0f}",
            f"{run.traffic.octets / 1024:,.0f}", f"{run.traffic.busiest_part:.0%}", f"{run.latency('0.5')} ms",
            f"{run.latency('1'):,} ms", f"{run.peak_memory / 1024 / nodes:,.1f} MiB")


def main():
    results = Results()
    results.say("# How broadcast scales with cluster size and load\n")
    results.say(
        "`make scale` writes this page. Each row simulates the built-in broadcast nodes with the default `--window`,\n"
        "Maelstrom's network model, 100 ms between nodes and seed 1.\n\n"
        "- Messages and bytes count only the traffic between nodes. The first second is listed separately, because the\n"
        "  nodes synchronize their gossip rounds during that second.\n"
        "- The busiest node's share is its fraction of all send and receive events. The share is 50% if one node sends or\n"
        "  receives every message.\n"
        "- Memory per node is the simulator's memory divided by the number of nodes. The memory includes the history and\n"
        "  all messages of the run. Replies to reads are stored as differences.")
    measure(results, "By number of nodes", BY_NODES)
    measure(results, "By rate of operations", BY_RATE)
    MARKDOWN.write_text("\n".join(results.lines) + "\n")


if __name__ == "__main__":
    main()
