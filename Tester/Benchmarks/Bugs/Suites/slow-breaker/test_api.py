import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_unknown_rate(self) -> None:
        self.assertEqual(call("GET", f"/rates/{unique()}"), (200, None))
