import time
import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_job(self) -> None:
        key = unique()
        self.assertEqual(call("POST", "/jobs", key)[0], 202)
        time.sleep(1)
        self.assertEqual(call("GET", f"/jobs/{key}"), (200, "done"))
