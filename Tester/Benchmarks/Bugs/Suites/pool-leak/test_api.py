import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_add(self) -> None:
        path = f"/carts/{unique()}"
        self.assertEqual(call("POST", path, "tea")[0], 201)
        self.assertEqual(call("POST", path, "jam")[0], 201)
        self.assertEqual(call("GET", path), (200, ["jam", "tea"]))

    def test_empty(self) -> None:
        self.assertEqual(call("GET", f"/carts/{unique()}"), (200, []))
