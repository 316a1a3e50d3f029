import os
import time
from typing import Any

from kv import Redis
from web import FIXED, Response, route, serve

redis = Redis()
ONCE = """if redis.call('SET', KEYS[2], 1, 'NX') then redis.call('INCRBY', KEYS[1], ARGV[1]) end
return tonumber(redis.call('GET', KEYS[1]))"""


def retry(*command: object) -> Any:
    for _ in range(2):
        try:
            return redis(*command)
        except OSError:
            time.sleep(0.1)
    return redis(*command)


@route("POST", "deposits")
def deposit(account: str, amount: int) -> Response:
    if FIXED:
        return 200, {"balance": retry("EVAL", ONCE, 2, account, os.urandom(8).hex(), amount)}
    return 200, {"balance": retry("INCRBY", account, amount)}


@route("GET", "balances")
def balance(account: str) -> Response:
    return 200, int(retry("GET", account) or 0)


serve()
