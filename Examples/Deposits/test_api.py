"""An ordinary integration test, which knows nothing of faults."""

import json
import unittest
from urllib.request import urlopen
from uuid import uuid4


class Deposits(unittest.TestCase):
    def test_deposit(self) -> None:
        deposit = json.dumps({"account": str(uuid4()), "amount": 70}).encode()
        with urlopen("http://localhost:8000/deposits", deposit, timeout=5) as reply:
            self.assertEqual(json.load(reply)["balance"], 70)
