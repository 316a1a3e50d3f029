import threading
import time

from client import call
from db import sql
from web import Response, route, serve

sql("CREATE TABLE IF NOT EXISTS outbox (address PRIMARY KEY)")
wake = threading.Event()


def deliver() -> None:
    while True:
        try:
            for (address,) in sql("SELECT address FROM outbox"):
                if call("PUT", f"/messages/{address}", host="mail")[0] == 200:
                    sql("DELETE FROM outbox WHERE address = ?", address)
        except Exception as error:
            print("will retry", repr(error), flush=True)
        wake.wait(5)
        wake.clear()
        time.sleep(0.05)


@route("POST", "invitations")
@route("POST", "reminders")
def enqueue(address: str) -> Response:
    sql("REPLACE INTO outbox VALUES (?)", address)
    wake.set()
    return 202, {}


threading.Thread(target=deliver, daemon=True).start()
serve()
