"""Changes the members of an etcd cluster, while two clients record their reads and writes for --check lin-kv."""
import base64
import http.client
import itertools
import json
import os
import random
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

KEY = base64.b64encode(b"x").decode()
ERRORS = (OSError, http.client.HTTPException)
members = ["etcd1", "etcd2", "etcd3"]
values = itertools.count(1)
finished = threading.Event()


def call(host: str, method: str, **request: object) -> dict[str, Any]:
    with closing(http.client.HTTPConnection(host, 2379, timeout=2)) as connection:
        connection.request("POST", f"/v3/{method}", json.dumps(request))
        with connection.getresponse() as response:
            if response.status != 200:
                raise OSError(response.read().decode())
            return dict(json.load(response))


def record(process: str, kind: str, function: str, value: int | None) -> None:
    operation = {"process": process, "type": kind, "f": function, "value": ["x", value]}
    with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as output:
        output.write(json.dumps({"eddy_operation": operation}) + "\n")


def read(process: str, host: str) -> bool:
    record(process, "invoke", "read", None)
    try:
        found = call(host, "kv/range", key=KEY).get("kvs")
    except ERRORS:
        record(process, "fail", "read", None)
        return False
    record(process, "ok", "read", int(base64.b64decode(found[0]["value"])) if found else None)
    return True


def write(process: str, host: str) -> None:
    value = next(values)
    record(process, "invoke", "write", value)
    try:
        call(host, "kv/put", key=KEY, value=base64.b64encode(b"%d" % value).decode())
    except ERRORS:
        record(process, "info", "write", value)
    else:
        record(process, "ok", "write", value)


def load(process: str) -> None:
    while not finished.wait(0.5):
        write(process, random.choice(members))
        read(process, random.choice(members))


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    for _ in range(120):
        try:
            if condition():
                return
        except ERRORS as error:
            print(f"waiting until {what}: {error}", flush=True)
        time.sleep(1)
    raise TimeoutError(f"gave up waiting until {what}")


def set_member(name: str, is_wanted: bool) -> bool:
    """Asks for the change unless it has happened. etcd rejects it until all members have been connected for 5 s."""
    urls = [f"http://{name}:2380"]
    ids = [member["ID"] for member in call("etcd1", "cluster/member/list")["members"] if member["peerURLs"] == urls]
    if is_wanted and not ids:
        call("etcd1", "cluster/member/add", peerURLs=urls)
    elif ids and not is_wanted:
        call("etcd1", "cluster/member/remove", ID=ids[0])
    return bool(ids) == is_wanted


def join(name: str) -> None:
    wait_until(f"{name} is added", lambda: set_member(name, True))
    Path("/config/cluster").write_text(",".join(f"{host}=http://{host}:2380" for host in [*members, name]))
    subprocess.run(["eddy-ctl", "up", "-d", "--wait", name], check=True)
    wait_until(f"{name} serves reads", lambda: read("operator", name))
    members.append(name)


def replace(name: str) -> None:
    members.remove(name)
    subprocess.run(["eddy-ctl", "down", "-v", name], check=True)
    wait_until(f"{name} is removed", lambda: set_member(name, False))
    join(name)


if __name__ == "__main__":
    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(load, name) for name in ("alice", "bob")]
        try:
            join("etcd4")
            replace("etcd2")
            time.sleep(2)
        finally:
            finished.set()
        for client in clients:
            client.result()
