import time
import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_invitation(self) -> None:
        address = unique()
        self.assertEqual(call("POST", "/invitations", address)[0], 202)
        time.sleep(0.3)
        self.assertEqual(call("GET", f"/messages/{address}", host="mail"), (200, True))

    def test_reminder(self) -> None:
        address = unique()
        self.assertEqual(call("POST", "/reminders", address)[0], 202)
        deadline = time.monotonic() + 1
        while time.monotonic() < deadline:
            if call("GET", f"/messages/{address}", host="mail") == (200, True):
                return
            time.sleep(0.2)
        self.fail("no reminder arrived")
