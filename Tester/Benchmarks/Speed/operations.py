#!/usr/bin/env python3
"""Writes a valid history of `eddy_operation` lines for any checker of `eddy check --check`.

    python3 Tester/Benchmarks/Speed/operations.py lease 10000 > history.jsonl
    eddy check history.jsonl $(python3 Tester/Benchmarks/Speed/operations.py lease --flags)

The history is valid by construction: ten clients call a correct, simulated server. Each operation has three steps (it is
invoked, takes effect and completes), and the steps of different clients interleave at random.
"""

import argparse
import json
import random
import sys
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

CLIENTS = 10
TIMEOUT_FRACTION = 0.01
# Timestamps are nanoseconds since the Unix epoch, as `time.time_ns()` returns them.
START_TIME = 1_750_000_000_000_000_000
LONGEST_STEP = 200_000

# An operation's function and argument. None is not written.
Request = tuple[str, Any]
# An operation's outcome (`ok` or `fail`) and result. Without a result, the completion repeats the argument.
Response = tuple[str, Any]
OK: Response = ("ok", None)
FAIL: Response = ("fail", None)


class System:
    """A correct server, and the clients' choice of requests."""

    def __init__(self) -> None:
        self.random = random.Random(1).random
        self.now = START_TIME
        self.last_unique = 0
        # The number of different values that clients write; None if each is new.
        self.value_count: int | None = None

    def below(self, limit: int) -> int:
        """A random integer from 0 to `limit - 1`. Several times faster than `randrange`."""
        return int(self.random() * limit)

    def unique(self) -> int:
        self.last_unique += 1
        return self.last_unique

    def value(self) -> int:
        """A value to write."""
        new = self.unique()
        return self.below(self.value_count) if self.value_count else new

    def request(self, client: int) -> Request:
        """The client's next request."""
        raise NotImplementedError

    def apply(self, client: int, function: str, value: Any) -> Response:
        """Executes a request atomically. The result must not share mutable state with the server."""
        raise NotImplementedError

    def complete(self, client: int, function: str, outcome: str, result: Any) -> None:
        """Tells the client how its operation ended. The outcome of a timeout is `info`."""

    def setup(self) -> Iterator[tuple[int, Request]]:
        """The clients and requests that run first, one at a time and without timeouts."""
        return iter(())

    def finals(self) -> Iterator[tuple[int, Request]]:
        """The clients and requests that run last, one at a time and without timeouts. They are marked as final."""
        return iter(())


class Registers(System):
    """Registers of five values, as in Jepsen's tests. With `keys=None`, a single register without a key."""

    def __init__(self, keys: int | None) -> None:
        super().__init__()
        self.keys = keys
        self.values: dict[str, int] = {}

    def request(self, client: int) -> Request:
        function = ("read", "read", "write", "cas")[self.below(4)]
        value = None if function == "read" else self.below(5) if function == "write" else [self.below(5), self.below(5)]
        return function, [f"k{self.below(self.keys)}", value] if self.keys else value

    def apply(self, client: int, function: str, value: Any) -> Response:
        key, argument = value if self.keys else ("", value)
        current = self.values.get(key)
        if function == "read":
            return "ok", [key, current] if self.keys else current
        if function == "cas" and current != argument[0]:
            return FAIL
        self.values[key] = argument[1] if function == "cas" else argument
        return OK


class StaleRegisters(Registers):
    """Sequentially consistent registers. A read sees any state between the last one that its client saw and the latest."""

    def __init__(self, keys: int) -> None:
        super().__init__(keys)
        self.writes: dict[str, list[tuple[int, int]]] = {}
        self.seen = [0] * CLIENTS

    def apply(self, client: int, function: str, value: Any) -> Response:
        key, writes = value[0], self.writes.setdefault(value[0], [])
        if function == "read":
            self.seen[client] += self.below(self.last_unique - self.seen[client] + 1)
            return "ok", [key, next((written for state, written in reversed(writes) if state <= self.seen[client]), None)]
        response = super().apply(client, function, value)
        if response == OK:
            self.seen[client] = self.unique()
            writes.append((self.seen[client], self.values[key]))
        return response


class Strings(System):
    def __init__(self, keys: int) -> None:
        super().__init__()
        self.keys = keys
        self.values: dict[str, str] = {}

    def request(self, client: int) -> Request:
        key, choice = f"k{self.below(self.keys)}", self.random()
        if choice < 0.5:
            return "get", [key, None]
        return "put" if choice < 0.6 else "append", [key, f"x {self.value()} y"]

    def apply(self, client: int, function: str, value: Any) -> Response:
        key, text = value
        if function == "get":
            return "ok", [key, self.values.get(key, "")]
        self.values[key] = text if function == "put" else self.values.get(key, "") + text
        return OK


class Transactions(System):
    """Strictly serializable transactions. The ten active keys change over time, so that lists stay short."""

    def __init__(self, write: str) -> None:
        super().__init__()
        self.write = write
        self.values: dict[int, Any] = {}

    def request(self, client: int) -> Request:
        steps: list[list[Any]] = []
        for _ in range(1 + self.below(4)):
            key = self.last_unique // 40 + self.below(10)
            steps.append(["r", key, None] if self.random() < 0.5 else [self.write, key, self.value()])
        return "txn", steps

    def apply(self, client: int, function: str, value: Any) -> Response:
        results = []
        for kind, key, argument in value:
            if kind != "r":
                self.values[key] = argument if kind == "w" else (*self.values.get(key, ()), argument)
            results.append([kind, key, self.values.get(key) if kind == "r" else argument])
        return "ok", results


class LongFork(Transactions):
    """Each key is written once. A read covers the group of four keys that is being written."""

    def __init__(self) -> None:
        super().__init__("w")

    def request(self, client: int) -> Request:
        if self.random() < 0.5:
            return "txn", [["w", self.unique(), 1]]
        first = self.last_unique // 4 * 4
        return "txn", [["r", key, None] for key in range(first, first + 4)]


class Bank(System):
    def __init__(self) -> None:
        super().__init__()
        self.accounts = "abcdefgh"
        self.balances = dict.fromkeys(self.accounts, 100)

    def request(self, client: int) -> Request:
        if self.random() < 0.5:
            return "read", None
        count = len(self.accounts)
        source = self.below(count)
        target = (source + 1 + self.below(count - 1)) % count
        return "transfer", {"from": self.accounts[source], "to": self.accounts[target], "amount": 1 + self.below(5)}

    def apply(self, client: int, function: str, value: Any) -> Response:
        if function == "read":
            return "ok", dict(self.balances)
        if self.balances[value["from"]] < value["amount"]:
            return FAIL
        self.balances[value["from"]] -= value["amount"]
        self.balances[value["to"]] += value["amount"]
        return OK

    def setup(self) -> Iterator[tuple[int, Request]]:
        yield 0, ("read", None)

    def finals(self) -> Iterator[tuple[int, Request]]:
        yield 0, ("read", None)


class GrowingSet(System):
    """A read returns every element, so the set is read only when it has doubled. The history's size then stays linear."""

    def __init__(self, add: str) -> None:
        super().__init__()
        self.add = add
        self.elements: dict[int, None] = {}
        self.size_at_next_read = 1

    def request(self, client: int) -> Request:
        if len(self.elements) >= self.size_at_next_read:
            self.size_at_next_read *= 2
            return "read", None
        return self.add, self.value()

    def apply(self, client: int, function: str, value: Any) -> Response:
        if function == "read":
            return "ok", list(self.elements)
        self.elements[value] = None
        return OK

    def finals(self) -> Iterator[tuple[int, Request]]:
        yield 0, ("read", None)


class Counter(System):
    def __init__(self, deltas: range) -> None:
        super().__init__()
        self.deltas = deltas
        self.sum = 0

    def request(self, client: int) -> Request:
        return ("read", None) if self.random() < 0.5 else ("add", self.deltas[self.below(len(self.deltas))])

    def apply(self, client: int, function: str, value: Any) -> Response:
        if function == "read":
            return "ok", self.sum
        self.sum += value
        return OK

    def finals(self) -> Iterator[tuple[int, Request]]:
        yield 0, ("read", None)


class Mutexes(System):
    """Five locks with fencing tokens. After a timeout, a client releases the lock in case it holds the lock."""

    def __init__(self) -> None:
        super().__init__()
        self.holders: dict[str, int] = {}
        # The lock of each client's latest acquire, and whether the client may hold that lock.
        self.wanted = [""] * CLIENTS
        self.may_hold = [False] * CLIENTS

    def request(self, client: int) -> Request:
        if not self.may_hold[client]:
            self.wanted[client] = f"lock{self.below(5)}"
        return "release" if self.may_hold[client] else "acquire", {"lock": self.wanted[client], "owner": f"w{client}"}

    def apply(self, client: int, function: str, value: Any) -> Response:
        lock = value["lock"]
        if function == "acquire":
            if lock in self.holders:
                return FAIL
            self.holders[lock] = client
            return "ok", {**value, "token": self.unique()}
        if self.holders.get(lock) != client:
            return FAIL
        if function == "release":
            del self.holders[lock]
        return OK

    def complete(self, client: int, function: str, outcome: str, result: Any) -> None:
        self.may_hold[client] = outcome == "info" or (outcome == "ok" and function != "release")


class Leases(Mutexes):
    """Locks that expire. Half of a holder's requests are renewals, and one lease in twenty is abandoned."""

    DURATION = 20_000_000

    def __init__(self) -> None:
        super().__init__()
        self.expiry_times: dict[str, int] = {}

    def request(self, client: int) -> Request:
        function, value = super().request(client)
        return "renew" if function == "release" and self.random() < 0.5 else function, value

    def apply(self, client: int, function: str, value: Any) -> Response:
        lock = value["lock"]
        if self.now > self.expiry_times.get(lock, 0):
            self.holders.pop(lock, None)
        outcome, result = super().apply(client, function, value)
        if outcome == "ok" and function != "release":
            self.expiry_times[lock] = self.now + self.DURATION
        return outcome, result

    def complete(self, client: int, function: str, outcome: str, result: Any) -> None:
        super().complete(client, function, outcome, result)
        if function == "acquire" and self.random() < 0.05:
            self.may_hold[client] = False


class Queue(System):
    """A FIFO queue that removes a message when it delivers the message."""

    def __init__(self) -> None:
        super().__init__()
        self.messages: deque[int] = deque()

    def request(self, client: int) -> Request:
        return ("enqueue", self.value()) if self.random() < 0.5 else ("dequeue", None)

    def apply(self, client: int, function: str, value: Any) -> Response:
        if function == "enqueue":
            self.messages.append(value)
            return OK
        if function == "dequeue":
            return "ok", self.messages.popleft() if self.messages else None
        remaining = list(self.messages)
        self.messages.clear()
        return "ok", remaining

    def finals(self) -> Iterator[tuple[int, Request]]:
        yield 0, ("drain", None)


class AcknowledgedQueue(Queue):
    """A queue that redelivers a message if its consumer times out before the acknowledgment arrives."""

    def __init__(self) -> None:
        super().__init__()
        self.unacknowledged: dict[int, int] = {}

    def request(self, client: int) -> Request:
        return ("ack", self.unacknowledged[client]) if client in self.unacknowledged else super().request(client)

    def apply(self, client: int, function: str, value: Any) -> Response:
        if function == "ack":
            del self.unacknowledged[client]
            return OK
        if function == "drain":
            self.messages.extendleft(self.unacknowledged.values())
            self.unacknowledged.clear()
        outcome, result = super().apply(client, function, value)
        if function == "dequeue" and result is not None:
            self.unacknowledged[client] = result
        return outcome, result

    def complete(self, client: int, function: str, outcome: str, result: Any) -> None:
        if outcome == "info" and client in self.unacknowledged:
            self.messages.appendleft(self.unacknowledged.pop(client))


class Logs(System):
    """Ten logs. Every client sends to all logs and polls two logs."""

    def __init__(self) -> None:
        super().__init__()
        self.logs: dict[str, list[int]] = {str(key): [] for key in range(CLIENTS)}
        # For each client, the next offset to poll in each of its logs.
        self.offsets = [{str(client): 0, str((client + 1) % CLIENTS): 0} for client in range(CLIENTS)]

    def request(self, client: int) -> Request:
        if self.random() < 0.5:
            return "poll", [["poll"]]
        return "send", [["send", str(self.below(CLIENTS)), self.value()]]

    def apply(self, client: int, function: str, value: Any) -> Response:
        if function == "assign":
            return OK
        if function == "send":
            _, key, record = value[0]
            self.logs[key].append(record)
            return "ok", [["send", key, [len(self.logs[key]) - 1, record]]]
        unread = {key: list(enumerate(self.logs[key][offset:], offset)) for key, offset in self.offsets[client].items()}
        return "ok", [["poll", {key: records for key, records in unread.items() if records}]]

    def complete(self, client: int, function: str, outcome: str, result: Any) -> None:
        if function == "poll" and outcome == "ok":
            for key, records in result[0][1].items():
                self.offsets[client][key] += len(records)

    def setup(self) -> Iterator[tuple[int, Request]]:
        return ((client, ("assign", list(self.offsets[client]))) for client in range(CLIENTS))

    def finals(self) -> Iterator[tuple[int, Request]]:
        return ((client, ("poll", [["poll"]])) for client in range(CLIENTS))


class UniqueIDs(System):
    def request(self, client: int) -> Request:
        return "generate", None

    def apply(self, client: int, function: str, value: Any) -> Response:
        return "ok", f"n{client}-{self.unique()}"


class Echo(System):
    def request(self, client: int) -> Request:
        return "echo", f"Please echo {self.below(128)}"

    def apply(self, client: int, function: str, value: Any) -> Response:
        return OK


@dataclass(frozen=True)
class Case:
    """A checker's history: its description on the benchmark page, its system, and the flags that `eddy check` needs."""

    description: str
    system: Callable[[], System]
    flags: tuple[str, ...] = ()


CASES = {
    "lin-kv": Case("reads, writes and compare-and-sets of 5 values, 100 keys", lambda: Registers(100)),
    "register": Case("reads, writes and compare-and-sets of 5 values", lambda: Registers(None)),
    "seq-kv": Case("stale reads, writes and compare-and-sets of 5 values, 100 keys", lambda: StaleRegisters(100)),
    "kv": Case("gets, puts and appends of unique strings, 100 keys", lambda: Strings(100)),
    "txn-list-append": Case("transactions of 1 to 4 reads or appends, 10 active keys", lambda: Transactions("append")),
    "txn-rw-register": Case("transactions of 1 to 4 reads or writes, 10 active keys", lambda: Transactions("w")),
    "long-fork": Case("writes of 1 key and reads of 4 keys", LongFork),
    "bank": Case("transfers and reads, 8 accounts", Bank),
    "bank-total": Case("transfers and reads, 8 accounts", Bank),
    "g-set": Case("adds, and a read whenever the set has doubled", lambda: GrowingSet("add")),
    "broadcast": Case("broadcasts, and a read whenever the set has doubled", lambda: GrowingSet("broadcast")),
    "g-counter": Case("reads, and adds of 1 to 5", lambda: Counter(range(1, 6))),
    "pn-counter": Case("reads, and adds of -5 to 5", lambda: Counter(range(-5, 6))),
    "mutex": Case("acquires with fencing tokens, and releases, 5 locks", Mutexes),
    "lease": Case(
        "acquires with fencing tokens, renewals and releases, 5 locks", Leases, ("--lease-duration", str(Leases.DURATION / 1e9))),
    "queue-at-least-once": Case("enqueues, dequeues and acknowledgments, with redelivery", AcknowledgedQueue),
    "queue-at-most-once": Case("enqueues and dequeues", Queue),
    "queue-exactly-once": Case("enqueues and dequeues", Queue, ("--fifo",)),
    "kafka": Case("sends and polls, 10 logs with 2 consumers each", Logs),
    "unique-ids": Case("requests for an ID", UniqueIDs),
    "echo": Case("echoes of a short string", Echo),
}


def check_flags(checker: str) -> list[str]:
    """The flags of `eddy check` for the history of a checker."""
    return ["--check", checker, *CASES[checker].flags]


def history(system: System, count: int, timeout_fraction: float = TIMEOUT_FRACTION) -> Iterator[str]:
    """The lines of `count` concurrent operations, and of the system's setup and final operations."""
    chance = system.random
    encode = json.JSONEncoder(check_circular=False).encode

    def line(client: int, kind: str, function: str, value: str, extra: str = "") -> str:
        # The same text as json.dumps writes for the whole line, in a fraction of the time.
        system.now += 1 + int(chance() * LONGEST_STEP)
        return (f'{{"eddy_operation": {{"type": "{kind}", "f": "{function}", "value": {value}, '
                f'"process": {client}, "time": {system.now}{extra}}}}}\n')

    def operation(client: int, request: Request, may_time_out: bool, extra: str = "") -> Iterator[str]:
        """The three steps of an operation. The second step writes no line, and yields an empty string."""
        function, value = request
        argument = "null" if value is None else encode(value)
        yield line(client, "invoke", function, argument, extra)
        times_out = may_time_out and chance() < timeout_fraction
        # Half of the timeouts lose the request, and the other half lose the response.
        outcome, result = FAIL if times_out and chance() < 0.5 else system.apply(client, function, value)
        yield ""
        if times_out:
            outcome, result, extra = "info", None, ', "error": "timeout"'
        system.complete(client, function, outcome, result)
        yield line(client, outcome, function, argument if result is None else encode(result), extra)

    remaining = count

    def session(client: int) -> Iterator[str]:
        nonlocal remaining
        while remaining > 0:
            remaining -= 1
            yield from operation(client, system.request(client), True)

    for client, request in system.setup():
        yield from filter(None, operation(client, request, False))
    sessions = [session(client) for client in range(CLIENTS)]
    while sessions:
        index = int(chance() * len(sessions))
        step = next(sessions[index], None)
        if step:
            yield step
        elif step is None:
            del sessions[index]
    for client, request in system.finals():
        yield from filter(None, operation(client, request, False, ', "final": true'))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checker", choices=CASES, metavar="CHECKER", help=", ".join(CASES))
    parser.add_argument("count", type=int, nargs="?", metavar="COUNT", help="the number of operations")
    parser.add_argument("--flags", action="store_true", help="print the flags for `eddy check` instead of a history")
    parser.add_argument("--timeouts", type=float, default=TIMEOUT_FRACTION, metavar="FRACTION",
                        help="the fraction of operations that time out (default: %(default)s)")
    parser.add_argument("--values", type=int, metavar="COUNT", help="write only this many different values")
    parser.add_argument("--seed", type=int, default=1, help="the seed of all random choices (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.flags:
        print(*check_flags(arguments.checker))
    elif arguments.count is None:
        parser.error("specify COUNT or --flags")
    else:
        system = CASES[arguments.checker].system()
        system.random, system.value_count = random.Random(arguments.seed).random, arguments.values
        sys.stdout.writelines(history(system, arguments.count, arguments.timeouts))


if __name__ == "__main__":
    main()
