#!/usr/bin/env python3
"""A node for the workload txn-list-append: all lists are one value in the service lin-kv.

A transaction is executed on a copy, which replaces the value unless another node has replaced it meanwhile. Then the
transaction starts again. So transactions are strictly serializable.
"""
import copy

from maelstrom import current, on, run, update


@on("txn")
def transact(body):
    result = []

    def execute(lists):
        lists = copy.deepcopy(lists)
        result.clear()
        for function, key, value in body["txn"]:
            if function == "append":
                lists.setdefault(str(key), []).append(value)
            else:
                value = list(lists.get(str(key), [])) or None
            result.append([function, key, value])
        return lists

    if any(function == "append" for function, _, _ in body["txn"]):
        update("lin-kv", "lists", execute, initial={})
    else:  # It need not wait for this node's other transactions.
        execute(current("lin-kv", "lists", initial={}))
    return {"txn": result}


run()
