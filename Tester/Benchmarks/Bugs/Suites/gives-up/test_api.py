import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_subscribe(self) -> None:
        name = unique()
        self.assertEqual(call("POST", "/subscribers", name)[0], 201)
        self.assertEqual(call("GET", f"/subscribers/{name}"), (200, True))
