import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_register(self) -> None:
        self.assertEqual(call("POST", "/users", {"name": "first", "plan": "free"})[0], 201)
        self.assertEqual(call("GET", "/users/first"), (200, {"plan": "free"}))

    def test_unknown(self) -> None:
        self.assertEqual(call("GET", f"/users/{unique()}")[0], 404)
