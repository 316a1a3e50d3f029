import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_export_is_disabled(self) -> None:
        self.assertEqual(call("GET", "/export")[0], 501)

    def test_missing(self) -> None:
        self.assertEqual(call("GET", f"/notes/{unique()}")[0], 404)

    def test_save(self) -> None:
        path = f"/notes/{unique()}"
        self.assertEqual(call("PUT", path, {"text": "milk"})[0], 201)
        self.assertEqual(call("GET", path), (200, {"text": "milk"}))
