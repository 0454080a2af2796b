"""Runs the checks of blocking_checks.hpp against a real member: blocking_test.py BIN"""

import unittest

from real_group import BIN, Group

NODE = BIN / "blocking_node"


class Blocking(Group):
    def test_a_real_member(self):
        self.start("a", "member", program=NODE)
        passed = self.expect(0, self.client["b"], self.client["a"], version="check", program=NODE)
        self.assertEqual(passed.split(), ["threads", "wake-up", "close", "settle", "unreachable"])
        self.stop("a")


unittest.main()
