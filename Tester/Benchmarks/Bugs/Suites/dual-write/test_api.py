import unittest

from client import call, unique


class Tests(unittest.TestCase):
    def test_publish(self) -> None:
        title = unique()
        self.assertEqual(call("POST", "/articles", title)[0], 201)
        self.assertIn(title, call("GET", "/search")[1])

    def test_search_without_words_lists_everything(self) -> None:
        self.assertEqual(call("GET", "/search"), call("GET", "/articles"))
