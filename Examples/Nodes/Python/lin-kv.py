#!/usr/bin/env python3
"""A node for the workload lin-kv that keeps the data in the service of the same name.

It does not just pass requests on: a write that arrives there twice would undo those in between. That service never fails. A
next step is to do without it: to keep the data on the nodes, in agreement.
"""
from maelstrom import KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, RPCError, current, on, run, update


def existing(value):
    if value is None:
        raise RPCError(KEY_DOES_NOT_EXIST, "there is no such key")
    return value


@on("read")
def read(body):
    return {"value": existing(current("lin-kv", body["key"]))}


@on("write")
def write(body):
    update("lin-kv", body["key"], lambda value: body["value"])


@on("cas")
def compare_and_set(body):
    def change(value):
        if existing(value) != body["from"]:
            raise RPCError(PRECONDITION_FAILED, f"the value is {value}")
        return body["to"]

    update("lin-kv", body["key"], change)


run()
