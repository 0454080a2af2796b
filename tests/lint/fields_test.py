"""The linter fails for members that fields() leaves out, and for nothing else. `// missing` marks the lines with a finding."""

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
CONDITIONS = """
#ifndef GUARD
#define GUARD
#define OWN 1
struct Optional {
  int a = 0;
#ifdef STATISTICS
  int hits = 0;
#endif
#if 0
  int dead = 0; {
#else
  int alive = 0;  // missing
#endif
#if VERSION > 1
  long both = 0;  // missing
#elif defined(SMALL)
  char both = 0;  // missing
#else
  int both = 0;  // missing
#endif
#if OWN
  int own = 0;  // missing
#endif
#ifndef OWN
  int other = 0;
#endif
  auto fields() { return std::tie(a); }
};
struct Alternatives {
  int a = 0;
#if defined(NEW)
  int b = 0;
  int c = 0;  // missing
#endif
#ifndef NEW
  auto fields() { return std::tie(a); }
#else
  auto fields() { return std::tie(a, b); }
#endif
};
#ifdef FEATURE
struct Whole { int a; auto fields() { return std::tie(); } };  // missing
#endif
#if 0
struct Dead { int a; auto fields() { return std::tie(); } };
#endif
#endif
"""
INDIRECT = """
#define both a, b
struct Helper {
  int a, b, c;
  int d;  // missing
  int& third() { return c; }
  auto old_fields() { return std::tie(a); }
  auto fields() -> std::tuple<int&, int&, int&> { return std::tuple_cat(old_fields(), std::tie(b, third())); }
};
struct Elsewhere { int a, b; std::tuple<int&> rest(); auto fields() { return std::tuple_cat(std::tie(a), rest()); } };
struct Macro { int a, b; auto fields() { return std::tie(ALL_FIELDS); } };
struct OwnMacro { int a, b; auto fields() { return std::tie(both); } };
struct Bound { int a, b; auto fields() { auto& [x, y] = *this; return std::tie(x, y); } };
struct Included { int a; auto fields() { return std::tie(
#include "list.inc"
); } };
struct Sliced { int old, added; auto fields() { return std::tie(old); } auto snapshot() const; void restore(std::string_view); };
namespace globals { int a, b; auto fields() { return std::tie(a); } }  // NOLINT(det-static)
"""
DECLARATIONS = """
template <class T, bool A> struct alignas(8) Odd final {
  Odd() : a{1}, cache{2} {}
  int after_constructor;  // missing
  void f() requires requires { T::x; } && Small<T> {}
  int a DEPRECATED;
  std::conditional_t<A && A, First, Second> b = make<A || A, Third>();
  std::array<int, A ? 1 : 2> c;
  unsigned int : 3;
  std::uint32_t : 4;
  const int limit = 5, other_limit = 6;
  char* const fixed = nullptr;
  int& alias = a;
  const char* text = "";  // missing
  decltype(a) same;  // missing
  alignas(8) int aligned;  // missing
  struct Declared;
  enum class Kind : int;
  mutable std::map<int, int> cache =
      {};  // NOLINT(fields-missing)
  auto fields() noexcept { return std::tie(a, b, c); }
};
"""
BASES = """
struct Till { int total; int cache; auto fields() { return std::tie(total); } };  // NOLINT(fields-missing)
struct Forgot : Till {
  static constexpr int version = 2;
  int cents;  // missing
};
struct Dropped : Till {
  int cents;
  auto fields() { return std::tie(cents); }  // missing
};
struct Listed : Till { int cents; auto fields() { return std::tie(total, cents); } };
struct Joined : Till { int cents; auto fields() { return std::tuple_cat(Till::fields(), std::tie(cents)); } };
struct Cast : Till {
  int cents;
  int euros;  // missing
  auto fields() { return std::tie(static_cast<Till&>(*this), cents); }
};
struct Generated : Till { static constexpr int version = 2; int cents; FIELDS(total, cents) };
struct NeverEncoded : Till { int socket; };
struct Foreign : other::Till { int cents; auto fields() { return std::tie(cents); } };
"""


def lint(source, *options):
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as file:
        file.write(source)
        file.flush()
        return subprocess.run([sys.executable, LINTER, *options, file.name], capture_output=True, text=True, check=False)


class Fields(unittest.TestCase):
    def expect_marked_errors(self, source):
        done = lint(source)
        wanted = [number for number, line in enumerate(source.split("\n"), 1) if line.endswith("// missing")]
        self.assertEqual([int(each) for each in re.findall(r":(\d+): error: ", done.stdout)], wanted, done.stdout + done.stderr)
        self.assertEqual(done.returncode, 1)

    def test_each_missing_member_is_an_error(self):
        self.expect_marked_errors(SOURCE)

    def test_a_member_inside_if_only_counts_if_it_is_certain_to_exist(self):
        self.expect_marked_errors(CONDITIONS)

    def test_members_can_be_tied_indirectly(self):
        self.expect_marked_errors(INDIRECT)

    def test_only_data_that_can_be_decoded_counts(self):
        self.expect_marked_errors(DECLARATIONS)

    def test_derived_structs(self):
        self.expect_marked_errors(BASES)

    def test_the_message_gives_the_fixes(self):
        message = lint("struct Till { int total, version = 2; auto fields() { return std::tie(total); } };").stdout
        for part in ("`version`", "`static constexpr int version`", "at the end of std::tie", "// NOLINT(fields-missing)"):
            self.assertIn(part, message)

    def test_the_rule_can_be_allowed(self):
        self.assertEqual(lint(SOURCE, "--allow", "fields-missing").returncode, 0)


if __name__ == "__main__":
    unittest.main()
