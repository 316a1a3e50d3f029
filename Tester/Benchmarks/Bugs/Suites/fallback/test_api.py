import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_like(self) -> None:
        page = unique()
        self.assertEqual(call("POST", "/like", page), (200, {"data": True}))
        self.assertEqual(call("GET", f"/pages/{page}"), (200, {"title": page, "likes": 1}))
