import json
import zlib

NO_LEADER = {"type": "error", "code": 11}
UNKNOWN_OUTCOME = {"type": "error", "code": 13}
MISSING_KEY = {"type": "error", "code": 20}
WRONG_VALUE = {"type": "error", "code": 22}


def is_read(request):
    return request["type"] == "read" or request["type"] == "txn" and all(step[0] == "r" for step in request["txn"])


class Machine:
    """The replicated state: registers or lists by key, and each client's last write with its result."""

    def __init__(self, snapshot=None):
        self.values = dict(snapshot["values"]) if snapshot else {}
        self.sessions = dict(snapshot["sessions"]) if snapshot else {}

    def snapshot(self):
        # No value is ever changed in place, so shallow copies are enough.
        return {"values": dict(self.values), "sessions": dict(self.sessions)}

    def checksum(self):
        return zlib.crc32(json.dumps(self.values, sort_keys=True).encode())

    def execute_once(self, request):
        """Returns the body of the reply. A write that is in the log twice takes effect only once (section 8)."""
        if is_read(request):
            return self.execute(request)
        seq, result = self.sessions.get(request["client"], (-1, None))
        if request["seq"] < seq:
            return UNKNOWN_OUTCOME
        if request["seq"] > seq:
            result = self.execute(request)
            self.sessions[request["client"]] = (request["seq"], result)
        return result

    def execute(self, request):
        if request["type"] == "txn":
            return {"type": "txn_ok", "txn": [self.execute_step(*step) for step in request["txn"]]}
        key = str(request["key"])
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if not self.exists(key):
            return MISSING_KEY
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return WRONG_VALUE
        self.values[key] = request["to"]
        return {"type": "cas_ok"}

    def execute_step(self, function, key, element):
        if function == "r":
            return [function, key, self.values.get(str(key))]
        self.values[str(key)] = [*self.values.get(str(key), []), element]
        return [function, key, element]

    def exists(self, key):
        return key in self.values
