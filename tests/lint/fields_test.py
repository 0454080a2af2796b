"""The linter warns about members that fields() leaves out, and only fails if it is asked to."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LINTER = Path(__file__).resolve().parents[2] / "lint/piccolo_lint.py"
SOURCE = """
struct Vote : Base {
  static constexpr std::array field_names{"epoch"};
  using Reply = std::map<int, bool>;
  enum class Kind : int { a, b };
  struct Inner { int inner = 0; auto fields() { return std::tie(inner); } };
  Vote() : epoch{1}, kind(Kind::a) {}
  bool operator==(const Vote&) const = default;
  bool operator<(const Vote& other) const { return epoch < other.epoch; }
  int size() const;
  auto fields() { return std::tie(epoch, this->kind, first); }
 private:
  int epoch = f(1, 2);
  Kind kind;
  int shard = 0;  // missing
  std::map<int, std::function<void(int)>> handlers{};  // missing
  int first = 1, second = 2;  // missing
  [[maybe_unused]] char bytes[4];  // missing
  struct { int x; } unnamed;  // missing
  int cached = 0;  // NOLINT(fields-missing)
};
struct Other { int a; std::vector<int> fields() { return {}; } };
auto use(Vote& vote) { int local = 0; if (vote.fields()) { return std::tie(vote); } }
"""


def lint(*options):
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as file:
        file.write(SOURCE)
        file.flush()
        return subprocess.run([sys.executable, LINTER, *options, file.name], capture_output=True, text=True, check=False)


class Fields(unittest.TestCase):
    def test_each_missing_member_gets_a_warning(self):
        done = lint()
        wanted = [number for number, line in enumerate(SOURCE.split("\n"), 1) if line.endswith("// missing")]
        self.assertEqual([int(each) for each in re.findall(r":(\d+): warning: ", done.stdout)], wanted)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_warnings_can_be_errors_or_allowed(self):
        self.assertEqual(lint("--warnings-as-errors").returncode, 1)
        self.assertEqual(lint("--warnings-as-errors", "--allow", "fields-missing").returncode, 0)


if __name__ == "__main__":
    unittest.main()
