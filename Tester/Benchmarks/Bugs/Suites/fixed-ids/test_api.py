import unittest

from client import call
from kv import Connection

redis = Connection()


class Tests(unittest.TestCase):
    def setUp(self) -> None:
        self.assertEqual(call("POST", "/rooms", {"id": "r1", "beds": 2})[0], 201)

    def tearDown(self) -> None:
        call("DELETE", "/rooms/r1")

    def test_list(self) -> None:
        self.assertEqual(call("GET", "/rooms"), (200, ["r1"]))

    def test_stored(self) -> None:
        self.assertEqual(redis("HGET", "rooms", "r1"), "2")
