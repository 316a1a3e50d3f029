"""Ships paid orders. Both steps are idempotent, so the next poll completes an interrupted one."""

import time

from kv import Redis
from postgres import sql

redis = Redis()
while True:
    try:
        for order, buyer in sql("SELECT id, buyer FROM orders WHERE state = 'paid' ORDER BY id"):
            redis("SADD", f"notifications:{buyer}", order)
            sql("UPDATE orders SET state = 'shipped' WHERE id = %s AND state = 'paid'", order)
    except Exception as error:
        print("will retry", repr(error), flush=True)
    time.sleep(0.5)
