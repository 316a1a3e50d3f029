#!/usr/bin/env python3
"""A wrong node for the workload txn-list-append: a transaction commits although what it has read was changed meanwhile.

The last node holds the lists. A node asks it for a copy of them, executes a transaction on it, and sends back what it
appends. Only the lists that it appends to are compared: if one of them has grown, the transaction starts again.
"""
import json
import sys

node_id, store, started = None, None, 0
lists = {}  # On the last node: the elements of each key.
decided = set()  # On the last node: the attempts that have committed or failed. A message may arrive twice.
fetching, committing = {}, {}  # The requests of clients in each step, by the number of the attempt.


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def start(request):
    global started
    started += 1
    fetching[started] = request
    send(store, {"type": "fetch", "number": started})


def execute(transaction, copy):
    """Executes a transaction on a copy of the lists. Returns its result and what it appends."""
    result, appended = [], {}
    for function, key, value in transaction:
        if function == "append":
            appended.setdefault(str(key), []).append(value)
        else:
            value = copy.get(str(key), []) + appended.get(str(key), []) or None
        result.append([function, key, value])
    return result, appended


def commit(appended, lengths):
    """Appends to the lists, unless one of them has not the length that it had in the copy. Returns whether it did."""
    if any(len(lists.get(key, [])) != lengths[key] for key in appended):
        return False
    for key, values in appended.items():
        lists[key] = lists.get(key, []) + values
    return True


for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    kind, number = body["type"], body.get("number")
    if kind == "init":
        node_id, store = body["node_id"], body["node_ids"][-1]
        send(source, {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif kind == "txn":
        start(message)
    elif kind == "fetch":
        send(source, {"type": "copy", "number": number, "lists": lists})
    elif kind == "copy" and number in fetching:
        request = committing[number] = fetching.pop(number)
        request["result"], appended = execute(request["body"]["txn"], body["lists"])
        lengths = {key: len(body["lists"].get(key, [])) for key in appended}
        send(store, {"type": "commit", "number": number, "append": appended, "lengths": lengths})
    elif kind == "commit" and (source, number) not in decided:
        decided.add((source, number))
        send(source, {"type": "committed" if commit(body["append"], body["lengths"]) else "conflict", "number": number})
    elif kind == "committed" and number in committing:
        request = committing.pop(number)
        send(request["src"], {"type": "txn_ok", "in_reply_to": request["body"]["msg_id"], "txn": request["result"]})
    elif kind == "conflict" and number in committing:
        start(committing.pop(number))
