# mypy: disable-error-code="import-not-found, import-untyped"
from tasks import store, work
from web import serve

serve(submit=work.delay, done=lambda: b"\n".join(store.smembers("done")).decode())
