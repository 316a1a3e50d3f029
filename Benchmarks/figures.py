#!/usr/bin/env python3
"""Measures the simulated figures over ten seeds each, and writes Benchmarks/Results/simulated.md.

Messages per operation are the mean of the seeds, with their range. Median latencies are the median of the
seeds' medians, longest latencies the longest of all seeds. A row is reached if all its figures are.

Run it with `make figures`, which builds what it needs.
"""

import statistics

from bench import DOCUMENTS, Results
from simulation import broadcast, simulate

MARKDOWN = DOCUMENTS / "simulated.md"
SEEDS = range(1, 11)
RECEIVERS = ["blocking", "independent"]


def verdict(*limits):
    """"yes" if every figure is at most its limit, else "no"."""
    return "yes" if all(figure <= limit for figure, limit in limits) else "no"


def spread(values):
    return f"{statistics.mean(values):.2f} ({min(values):.2f} to {max(values):.2f})"


# Broadcast.


def measure_broadcast(results):
    results.table(
        "Broadcast: 25 nodes, 100 operations per second, 100 ms between nodes, 20 s", "run", "receivers",
        "messages per operation", "median latency", "maximum latency", "target", "target met")
    for name, node_flags, most, median, longest in [
        ("3d", [], 2.1, 400, 400),
        ("3d, `--window 400`", ["--window", 400], 1.25, 400, 600),
        ("3e, `--window 1550`", ["--window", 1550], 0.5, 1000, 2000),
        ("`--direct`", ["--direct"], 13, 110, 120),
    ]:
        for receivers in RECEIVERS:
            cost = broadcast(SEEDS, node_flags, receivers=receivers)
            results.row(
                name, receivers, f"{cost.messages_per_operation:.2f} ({cost.least:.2f} to {cost.most:.2f})",
                f"{cost.median:,.0f} ms", f"{cost.longest:,} ms",
                f"{most}, {median:,} ms, {longest:,} ms",
                verdict((cost.messages_per_operation, most), (cost.median, median), (cost.longest, longest)))


def measure_partitions(results):
    """The latencies are connected latencies: they count only time in which the nodes concerned were connected."""
    results.table(
        "Broadcast with the same settings and a new network partition every 5 s", "partitions", "receivers",
        "messages per operation", "maximum latency while connected", "values lost", "target", "target met")
    for name, kinds, limit in [
        ("disjoint groups", "one,majority,minority-third", 2500),
        ("disjoint groups and `majorities-ring`", "one,majority,minority-third,majorities-ring", 4000),
    ]:
        for receivers in RECEIVERS:
            runs = [
                simulate(
                    "broadcast", seed, node_count=25, rate=100, latency=100, time_limit=20, nemesis="partition",
                    nemesis_interval=5, partitions=kinds, receivers=receivers)
                for seed in SEEDS
            ]
            longest = max(run.latency("1", "connected-latencies") for run in runs)
            lost = sum(run.results["workload"]["lost-count"] for run in runs)
            results.row(
                name, receivers, spread([run.messages_per_operation for run in runs]), f"{longest:,} ms", lost,
                f"{limit:,} ms, 0", verdict((longest, limit), (lost, 0)))


# Other workloads.


def measure_others(results):
    results.table("Other workloads, 20 s", "run", "messages per operation", "availability", "target", "target met")
    counter = {"node_count": 3, "concurrency": "10n", "rate": 100, "nemesis": "partition"}
    pair = {"node_count": 2, "concurrency": "2n"}
    transactions = {**pair, "nemesis": "partition", "consistency_models": "read-committed", "availability": "total"}
    for name, workload, most, flags in [
        ("g-counter, `--flush 500`", "g-counter", 0.25, {**counter, "node_flags": ["--flush", 500]}),
        ("pn-counter, `--flush 500`", "pn-counter", 0.25, {**counter, "node_flags": ["--flush", 500]}),
        ("g-set, `--window 400`", "g-set", 0.25, {**counter, "node_flags": ["--window", 400]}),
        ("kafka 5c", "kafka", 0.6, {**pair, "rate": 1000}),
        ("txn 6c, rate 100", "txn-rw-register", 0.2, {**transactions, "rate": 100}),
        ("txn 6c, rate 1,000", "txn-rw-register", 0.2, {**transactions, "rate": 1000}),
    ]:
        runs = [simulate(workload, seed, time_limit=20, **flags) for seed in SEEDS]
        costs = [run.messages_per_operation for run in runs]
        availability = min(run.results["availability"]["ok-fraction"] for run in runs)
        results.row(name, spread(costs), f"{availability:.4g}", most, verdict((statistics.mean(costs), most)))


def measure_consensus(results):
    results.table(
        "Consensus: 3 nodes, 12 clients, no latency", "workload", "operations per second", "seconds", "faults",
        "messages per operation", "fraction of operations that succeed", "median latency of `write` or `txn`")
    for workload, function, rate, seconds, faults in [
        ("lin-kv", "write", 30, 60, {}),
        ("lin-kv", "write", 30, 60, {"nemesis": "partition"}),
        ("txn-list-append", "txn", 100, 30, {}),
    ]:
        runs = [
            simulate(workload, seed, [], node_count=3, concurrency="4n", rate=rate, time_limit=seconds, **faults)
            for seed in SEEDS
        ]
        latency = statistics.median(run.results["perf"]["latencies"][function]["ok"]["quantiles"]["0.5"] for run in runs)
        results.row(
            workload, rate, seconds, faults.get("nemesis", "none"),
            spread([run.messages_per_operation for run in runs]),
            spread([run.results["availability"]["ok-fraction"] for run in runs]), f"{latency:.0f} ms")


def main():
    results = Results()
    results.say("# Messages and latency of the built-in nodes\n")
    results.say(
        "`make figures` writes this page. Each row simulates the built-in nodes with the seeds 1 to 10, so the results do\n"
        "not depend on the machine. [Benchmarks](../README.md#how-messages-and-latency-are-measured) defines the\n"
        "measures and the `receivers` column.\n\n"
        "- Messages per operation is the mean of the seeds, with the minimum and maximum in parentheses.\n"
        "- A median latency is the median of the seeds' medians. A maximum latency is the maximum of all seeds.\n"
        "- Latency while connected leaves out the time during which a network partition separated the nodes.\n"
        "- Availability is the fraction of operations that succeed, in the worst seed.\n"
        "- A target is the project's upper limit for the measures in its row. The targets are not the challenges' limits.")
    measure_broadcast(results)
    measure_partitions(results)
    measure_others(results)
    measure_consensus(results)
    MARKDOWN.write_text("\n".join(results.lines) + "\n")


if __name__ == "__main__":
    main()
