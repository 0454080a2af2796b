"""Each command of elsewhere.toml is on a page, and something else runs it."""

import unittest

from run_page import CHECKOUT, ELSEWHERE, blocks_of, commands_of, without_comment


class Elsewhere(unittest.TestCase):
    def test_each_command_is_on_a_page(self):
        shown = {
            without_comment(command)
            for page in (CHECKOUT / "README.md", *CHECKOUT.glob("docs/start/*.md"))
            for _, words, text, _ in blocks_of(page)
            if words in (["sh"], ["console"])
            for command, _ in commands_of(words[0], text)
        }
        self.assertEqual(set(ELSEWHERE) - shown, set())

    def test_something_runs_each_command(self):
        for command, entry in ELSEWHERE.items():
            file, text = entry["shown_in"]
            found = text in (CHECKOUT / file).read_text(encoding="utf-8")
            self.assertTrue(found, f"does {entry['run_by']} still run `{command}`? {file} lacks {text!r}")


if __name__ == "__main__":
    unittest.main()
