"""Writes valid histories of any length for each workload, as `history.jsonl`, for measurements of `eddy check`."""

import random

CLIENTS = 10


class Workload:
    """A single node. Each function returns a request's function, its value and its result, as JSON."""

    def __init__(self, seed=1):
        self.random = random.Random(seed)
        self.last = 0
        self.values = {}
        # The client of the operation, and for each client what it has sent to its log.
        self.client = 0
        self.offsets = [0] * CLIENTS
        self.unread = [[] for _ in range(CLIENTS)]

    def next_value(self):
        self.last += 1
        return self.last

    def echo(self):
        text = f'"Please echo {self.random.randrange(128)}"'
        return "echo", text, text

    def unique_ids(self):
        return "generate", None, self.next_value()

    def g_set(self):
        return "add", self.next_value(), self.last

    def counter(self):
        if self.random.random() < 0.5:
            return "read", None, self.last
        delta = self.random.randrange(5)
        self.last += delta
        return "add", delta, delta

    def lin_kv(self):
        key = self.random.randrange(10)
        if self.random.random() < 0.5:
            return "read", f"[{key},null]", f"[{key},{self.values.get(key, 'null')}]"
        self.values[key] = self.next_value()
        return "write", f"[{key},{self.last}]", f"[{key},{self.last}]"

    def kafka(self):
        """Each client sends to a key of its own, and polls what it has sent since its last poll."""
        if self.random.random() < 0.5:
            return self.poll(self.client)
        value = self.next_value()
        offset = self.offsets[self.client]
        self.offsets[self.client] += 1
        self.unread[self.client].append(f"[{offset},{value}]")
        return "send", f'[["send","{self.client}",{value}]]', f'[["send","{self.client}",[{offset},{value}]]]'

    def poll(self, client):
        records, self.unread[client] = self.unread[client], []
        return "poll", '[["poll"]]', f'[["poll",{{"{client}":[{",".join(records)}]}}]]' if records else '[["poll",{}]]'

    def txn(self, write):
        requests, results = [], []
        for _ in range(self.random.randint(1, 4)):
            key = self.random.randrange(self.last // 40, self.last // 40 + 10)
            if self.random.random() < 0.5:
                requests.append(f'["r",{key},null]')
                results.append(f'["r",{key},{self.values.get(key, "null")}]')
            else:
                value = self.next_value()
                known = self.values.get(key)
                self.values[key] = value if write == "w" else f"[{value}]" if known is None else f"{known[:-1]},{value}]"
                requests.append(f'["{write}",{key},{value}]')
                results.append(requests[-1])
        return "txn", f"[{','.join(requests)}]", f"[{','.join(results)}]"

    def txn_rw_register(self):
        return self.txn("w")

    def txn_list_append(self):
        return self.txn("append")


OPERATIONS = {
    "echo": Workload.echo, "unique-ids": Workload.unique_ids, "g-set": Workload.g_set, "broadcast": Workload.g_set,
    "g-counter": Workload.counter, "pn-counter": Workload.counter, "kafka": Workload.kafka,
    "txn-rw-register": Workload.txn_rw_register, "lin-kv": Workload.lin_kv, "txn-list-append": Workload.txn_list_append,
}


def finals(workload, node):
    """The operations after the others, each with its result."""
    if workload in ("g-set", "broadcast"):
        return [("read", None, f"[{','.join(map(str, range(1, node.last + 1)))}]")]
    if workload == "kafka":
        return [node.poll(client) for client in range(CLIENTS)]
    if workload.endswith("counter"):
        return [("read", None, node.last)]
    return []


def write_history(path, workload, count):
    """Writes a history of `count` operations of ten clients in turn, one node, a microsecond for each entry."""
    node = Workload()
    index = 0
    with open(path, "w") as file:

        def write(kind, number, function, value, is_final):
            nonlocal index
            client = number % CLIENTS
            function = "broadcast" if workload == "broadcast" and function == "add" else function
            shown = "" if value is None else f',"value":{value}'
            final = ',"final?":true' if is_final else ""
            file.write(f'{{"index":{index},"time":{1000 * index},"process":{client},"type":"{kind}","f":"{function}"{shown}{final},'
                       f'"node":"n0","client":"c{client}"}}\n')
            index += 1

        for number in range(count):
            node.client = number % CLIENTS
            function, request, result = OPERATIONS[workload](node)
            write("invoke", number, function, request, False)
            write("ok", number, function, result, False)
        for number, (function, request, result) in enumerate(finals(workload, node)):
            write("invoke", number, function, request, True)
            write("ok", number, function, result, True)
