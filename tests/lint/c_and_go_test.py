"""The linters of C and Go find what they should, and nothing in clean files."""

import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent))
from c_and_go import findings_of  # noqa: E402

GO = 'package main\n\nimport "fmt"\n\nfunc main() {\n\tfmt.Printf("%d", 1)\n}\n'


class CAndGo(unittest.TestCase):
    def findings(self, name, text):
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / name
        file.write_text(text)
        return findings_of(file)

    def test_c(self):
        self.assertEqual(self.findings("a.c", "int main(void) { return 0; }"), "")
        self.assertIn("NullDereference", self.findings("a.c", "int main(void) { int* p = 0; return *p; }"))

    def test_go(self):
        self.assertEqual(self.findings("a.go", GO), "")
        self.assertIn("wrong type", self.findings("a.go", GO.replace("%d", "%s")))
        self.assertIn("gofmt reports", self.findings("a.go", GO.replace("\t", " ")))
