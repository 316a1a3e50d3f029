import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_click(self) -> None:
        link = unique()
        call("POST", "/clicks", link)
        self.assertEqual(call("GET", f"/clicks/{link}"), (200, 1))
