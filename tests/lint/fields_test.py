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
QUALIFIED_BASES = """
namespace v1 { struct Bank { int a; auto fields() { return std::tie(a); } }; }
namespace v2::inner { struct Bank { int b; auto fields() { return std::tie(b); } }; }
struct Added : v1::Bank { static constexpr int version = 2; int lost; };  // missing
struct Dropped : public ::v1::Bank { int c; auto fields() { return std::tie(c); } };  // missing
struct Bank : v1::Bank { static constexpr int version = 2; int lost; };  // missing
struct Right : v2::inner::Bank { int c; auto fields() { return std::tie(b, c); } };
struct Joined : v1::Bank { int c; auto fields() { return std::tuple_cat(v1::Bank::fields(), std::tie(c)); } };
struct Cast : v1::Bank { int c; auto fields() { return std::tie(static_cast<v1::Bank&>(*this), c); } };
namespace v2 { struct Near : inner::Bank { auto fields() { return std::tie(); } }; }  // missing
namespace v3 { using namespace v1; struct Used : Added { static constexpr int version = 3; int more; }; }  // missing
namespace old = v1;
using Previous = old::Bank;
struct Aliased : Previous { static constexpr int version = 2; int lost; };  // missing
inline namespace v4 { namespace { struct Till { int t; auto fields() { return std::tie(t); } }; } }
struct Inlined : Till { auto fields() { return std::tie(); } };  // missing
template <class T> struct Box { T item; auto fields() { return std::tie(item); } };
struct Boxed : Box<int> { int c; auto fields() { return std::tie(c); } };  // missing
struct Outer { struct Entry { int e; auto fields() { return std::tie(e); } }; };
struct Nested : Outer::Entry { auto fields() { return std::tie(); } };  // missing
"""
OTHER_BASES = """
struct Till { int t; auto fields() { return std::tie(t); } };
struct Dropped : Till { auto fields() { return std::tie(); } };  // missing
namespace hidden { struct Base { int h; auto fields() { return std::tie(h); } }; }
struct NotVisible : Base { auto fields() { return std::tie(); } };
namespace a { using Till = library::Till; struct Alias : Till { auto fields() { return std::tie(); } }; }
namespace b { using library::Till; struct Declared : Till { auto fields() { return std::tie(); } }; }
namespace c { typedef library::Till Till; struct Typedef : Till { auto fields() { return std::tie(); } }; }
namespace d { namespace hidden {} struct Shadowed : hidden::Base { auto fields() { return std::tie(); } }; }
namespace e { struct Early : Base { auto fields() { return std::tie(); } }; using hidden::Base; }
template <class Till> struct Parameter : Till { auto fields() { return std::tie(); } };
struct First { struct Till {}; };
struct Second : First { struct Inherited : Till { auto fields() { return std::tie(); } }; };
template <class T> struct Box { T item; auto fields() { return std::tie(item); } };
template <> struct Box<void> {};
struct Specialised : Box<void> { auto fields() { return std::tie(); } };
template <int N> struct Count : Count<N - 1> { auto fields() { return std::tie(); } };
namespace f { using namespace a; }
namespace a { using namespace f; struct Cycle : Unknown { auto fields() { return std::tie(); } }; }
void one() { struct Local { int l; auto fields() { return std::tie(l); } }; }
void two() { struct User : Local { auto fields() { return std::tie(); } }; }
"""
ENCODED = """
struct Acc { int a; auto fields() { return std::tie(a); } };
struct Value : Acc { int lost; };  // missing
struct Deep : Acc { int lost; };  // missing
struct Middle : Acc { int lost; };  // missing
struct Last : Middle {};
struct Answer : Acc { int lost; };  // missing
struct Command : Acc { int lost; };  // missing
using Table = std::vector<std::pair<std::array<int, 2>, std::unique_ptr<Deep>>>;
struct State {
  using Commands = std::tuple<Command>;
  struct Inner : Acc { int lost; } inner;  // missing
  std::map<int, Value> values;
  Table table;
  Last first, last;
  auto fields() { return std::tie(inner, values, this->table, first, last); }
};
struct Ask { using Reply = std::optional<Answer>; static auto fields() { return std::tie(); } };
struct AskMore : Ask { static constexpr std::string_view name = "AskMore"; int lost; };  // missing
struct Node;
struct Tree { std::unique_ptr<Node> root; auto fields() { return std::tie(root); } };
struct Node : Acc { int lost; };  // missing
struct Upgraded : State { int lost; };  // missing
auto test() { return replication::upgrade_world<State, Upgraded>(); }
struct Served : State { int lost; };  // missing
struct Applies : State { int lost; void apply(const Command&); };  // missing
int main(int argc, char** argv) { return replication::run_main<Served>(argc, argv); }
"""
NOT_ENCODED = """
struct Acc { int a; int lost; auto fields() { return std::tie(a); } };  // missing
struct Live : Acc { using Key = int; static constexpr int size = 2; int socket; };
template <class T> struct Id { int number; auto fields() { return std::tie(number); } };
struct State {
  Id<Live> id;
  Live::Key key;
  std::array<char, sizeof(Live) + Live::size> bytes;
  std::conditional_t<true, int, Live> chosen;
  Live parts, sliced, passed;
  std::map<int, Live> cache;  // NOLINT(fields-missing)
#ifdef NEVER
  Live optional;
#endif
  auto fields() { return std::tie(id, key, bytes, chosen, parts.a, static_cast<Acc&>(sliced), part_of(passed), optional); }
};
struct Shadow { enum class Live { no, yes }; Live live; auto fields() { return std::tie(live); } };
template <class Live> struct Generic { Live live; auto fields() { return std::tie(live); } };
struct Sliced { Live old; auto fields() { return std::tie(old); } auto snapshot() const; void restore(std::string_view); };
namespace inner { struct Live; struct Later { std::unique_ptr<Live> live; auto fields() { return std::tie(live); } }; }
struct Old { Live value; };
struct Hides : Old { int value; auto fields() { return std::tie(value); } };
struct Holder : Acc { Live live; };
struct Handler : Acc { int version; Reply handle(); void apply(); };
struct Machine { using Commands = std::tuple<>; int a; auto fields() { return std::tie(a); } };
struct Model : Machine { std::vector<int> history; };
struct Request { using Reply = bool; int a; auto fields() { return std::tie(a); } };
struct Queued : Request { int retries, since; };
struct Limited : Acc { static constexpr auto limit = Bank::version + 1, low{since}; int tries; };
struct NoRequest { using Reply = Live; };
struct Custom : Acc { int more; };
struct OwnCodec { using Reply = Custom; static auto fields() { return std::tie(); } };
template <> struct piccolo::rpc::Codec<Custom> {};
"""
SPELLINGS = """
struct Asserts { int a, lost; auto fields() { PICCOLO_ASSERT(a >= 0, "x"); return std::tie(a); } };  // missing
struct Named { int a, lost; auto fields() { if (a) assert(lost < LIMIT); return std::tie(a); } };  // missing
struct Self { int a, lost; auto fields(this auto& self) { return std::tie(self.a); } };  // missing
struct Typed { int a, lost; template <class S> auto fields(this S&& me) { return std::tie(me.a); } };  // missing
struct Star { int a, lost; auto fields() { return std::tie((*this).a); } };  // missing
struct Round { int a, lost; auto fields() { return std::tuple<int&>(a); } };  // missing
struct Curly { std::map<int, int> a, lost; auto fields() { return std::tuple<std::map<int, int>&>{a}; } };  // missing
struct Trailing { int a, lost; auto fields() noexcept -> std::tuple<int&> { return {a}; } };  // missing
struct Leading { int a, b, lost; std::tuple<int&, int&> fields() { return {a, b}; } };  // missing
struct Wrapped { int a, lost; auto fields() { return std::make_tuple(std::ref(a)); } };  // missing

struct Returns { int a, b; auto fields() { if constexpr (all) RETURN_ALL(); else return std::tie(a); } };
struct Checked { int a, b; auto fields() { return std::tuple_cat(std::tie(a), CHECK_AND_TIE(b)); } };
struct Binds { int a, b; auto fields(this auto& self) { auto& [...all] = self; return std::tie(all...); } };
struct Passes { int a, b; auto fields(this auto&& self) { return std::tie(self.a, second(self)); } };
struct Points { int a, b; auto fields(this auto& self) { return std::tie(self.a, self.*other); } };
struct Hook { int a, b; auto fields(this auto& self) { return std::tuple_cat(std::tie(self.a), self.more()); } };
struct Helper { int a, b; auto& second(this auto& self) { return self.b; } auto fields() { return std::tie(a, second()); } };
struct Constant { int a, b; auto fields(this const Constant& self) { return std::tie(self.a); } };
struct Copies { int a, b; std::tuple<int> fields() { return {a}; } };
struct Views { int a, b; auto fields() { return std::tuple<const int&>(a); } };
struct Stored { int a, b; std::tuple<int&, int&> all{a, b}; auto fields() { return std::tuple<int&, int&>(all); } };
struct Refers { int a; int& alias = a; auto fields() { return std::tie(alias); } };
"""
OUTSIDE = """
struct Plain { int a, lost; std::tuple<int&> fields(); };  // missing
std::tuple<int&> Plain::fields() { return std::tie(a); }
namespace v1 { struct Till { int a, b, lost; auto fields() -> std::tuple<int&, int&>; int& second(); }; }  // missing
namespace v2 { struct Till { int a, lost; std::tuple<int&, int&> fields(); }; }
inline auto v1::Till::fields() -> std::tuple<int&, int&> { return {a, second()}; }
namespace v1 { int& Till::second() { return b; } }
namespace v2 { std::tuple<int&, int&> Till::fields() { return {a, lost}; } }
template <class T> struct Box { T a, lost; auto fields(); };  // missing
template <class T> auto Box<T>::fields() { return std::tie(a); }
namespace v3 { struct Plain { int a, b; std::tuple<int&, int&> fields(); }; }
struct Overloads { int a, b; int& get(int); int& get(long); auto fields() { return std::tie(a, get(1L)); } };
int& Overloads::get(int) { return a; }
struct Called { int a, b; std::tuple<int&, int&> fields(); };
void use(Called& called) { if (called.Called::fields() == other) { std::tie(called); } }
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

    def test_a_base_can_have_a_qualified_name(self):
        self.expect_marked_errors(QUALIFIED_BASES)

    def test_a_base_is_not_confused_with_another_class_of_its_name(self):
        self.expect_marked_errors(OTHER_BASES)

    def test_a_derived_struct_is_checked_if_it_is_encoded(self):
        self.expect_marked_errors(ENCODED)

    def test_other_derived_structs_are_not_checked(self):
        self.expect_marked_errors(NOT_ENCODED)

    def test_other_ways_to_write_fields(self):
        self.expect_marked_errors(SPELLINGS)

    def test_fields_can_be_defined_outside_of_the_struct(self):
        self.expect_marked_errors(OUTSIDE)

    def test_the_base_and_the_use_can_be_in_other_files(self):
        with tempfile.TemporaryDirectory() as directory:
            root = Path(directory).resolve()
            (root / "base.hpp").write_text("namespace v1 { struct Acc { int a; auto fields() { return std::tie(a); } }; }")
            (root / "all.hpp").write_text('#include "base.hpp"')
            (root / "derived.hpp").write_text('#include "all.hpp"\nstruct Acc : v1::Acc { int lost; };')
            done = lint('#include "derived.hpp"\nstruct State { Acc acc; auto fields() { return std::tie(acc); } };', "-I", root)
            self.assertEqual(re.findall(r"(.*): error: ", done.stdout), [f"{root}/derived.hpp:2"], done.stdout + done.stderr)

    def test_the_message_gives_the_fixes(self):
        message = lint("struct Till { int total, version = 2; auto fields() { return std::tie(total); } };").stdout
        for part in ("`version`", "`static constexpr int version`", "at the end of std::tie", "// NOLINT(fields-missing)"):
            self.assertIn(part, message)

    def test_the_message_does_not_ask_to_tie_a_bit_field(self):
        self.assertIn("remove its width", lint("struct Flags { int a : 3; auto fields() { return std::tie(); } };").stdout)

    def test_the_rule_can_be_allowed(self):
        self.assertEqual(lint(SOURCE, "--allow", "fields-missing").returncode, 0)


if __name__ == "__main__":
    unittest.main()
