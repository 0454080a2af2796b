#include "piccolo/config/toml.hpp"

#include <array>
#include <string>
#include <string_view>

#include "catch.hpp"
#include "piccolo/core/random.hpp"

using namespace piccolo;

namespace {

std::string error_in(std::string_view text) {
  const auto root = parse_toml(text);
  if (root) return "none";
  const auto& [at, what] = root.error();
  return std::to_string(at.line) + ":" + std::to_string(at.column) + ": " + what;
}

std::string saved_with(std::string_view text, std::string_view line_end) {
  std::string bytes = "\xEF\xBB\xBF";
  for (const char c : text) bytes += c == '\n' ? line_end : std::string_view(&c, 1);
  return bytes;
}

}  // namespace

TEST_CASE("toml: a byte order mark and line ends do not change the values") {
  for (const char* const line_end : {"\n", "\r\n", "\r"}) {
    const auto root = parse_toml(saved_with("# one\na = '''\nx\ny'''\nb = 2", line_end));
    REQUIRE(root.has_value());
    REQUIRE(root->items.size() == 2);
    CHECK(root->find("a")->text == "x\ny");
    CHECK(root->find("b")->at.line == 5);
  }
}

TEST_CASE("toml: curly quotes are named") {
  for (const char* const line : {"a = “b”", "a = ‘b’", "a = „b“", "a = \"b”", "a = “b\"", "a = 'b’",
                                 "“a” = 1", "a = [\"b”, \"c\"]", "a = [\"b\", “c”] # d"}) {
    CAPTURE(line);
    const std::string error = error_in("z = \"it’s\"\n" + std::string(line) + "\ny = 1\n");
    CHECK(error.starts_with("2:"));
    CHECK_THAT(error, test::contains_text("curly quotes do not delimit a string; replace them"));
  }
}

TEST_CASE("toml: backslashes are named") {
  for (const char* const line :
       {R"(a = "C:\data")", R"(a = "C:\Users\me")", R"(a = "C:\users")", R"(a = "C:\temp\")",
        R"(a = "C:\x")", R"(a = ["b", "\\server\share"])", R"(a = ["C:\temp\", "b"])",
        R"(a = """C:\data""")", R"(a = C:\data)"}) {
    for (const char* const after : {"", "\ny = 1\n"}) {
      CAPTURE(line, after);
      const std::string error = error_in("z = 1\n" + std::string(line) + after);
      CHECK(error.starts_with("2:"));
      CHECK_THAT(error, test::contains_text("a backslash"));
      CHECK_THAT(error, test::contains_text(R"(single quotes, as in 'C:\data')"));
    }
  }
}

TEST_CASE("toml: other encodings and no-break spaces are named") {
  CHECK_THAT(error_in("a = 'caf\xE9'\n"), test::contains_text("save the file as UTF-8"));
  CHECK_THAT(error_in("a =\u00a01\n"),
             test::contains_text("1:4: not valid TOML: a no-break space"));
}

TEST_CASE("toml: valid curly quotes and backslashes are not blamed for other errors") {
  CHECK(error_in("a = \"“b” \\\\ \\n\" # “c” \\\nb = 'C:\\data'") == "none");
  for (const char* const text : {"a = 1\na = \"it’s\\n\"", "a = # “b”", "a = \"“b”\" c",
                                 "a = \nb = “c”", "a = \"b\\n\nc = 1"}) {
    CAPTURE(text);
    CHECK_THAT(error_in(text), test::contains_text("; write a value as") ||
                                   test::contains_text("; define it only once"));
  }
}

TEST_CASE("toml: any text gives the same result however it is saved") {
  constexpr std::array<std::string_view, 16> pieces{"a = ",   "b = ", "1", "\"", "\"", "'",
                                                    "\"\"\"", "\\",   "n", "“",  "’",  "#",
                                                    "\n",     "\n",   "[", "]"};
  int accepted = 0;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    Draws draws(seed);
    std::string text;
    for (auto left = draws.below(10); left > 0; --left) text += pieces[draws.below(pieces.size())];
    CAPTURE(text);
    const std::string error = error_in(text);
    REQUIRE_FALSE(error.contains('\n'));
    REQUIRE(error_in(saved_with(text, "\r\n")) == error);
    REQUIRE(error_in(saved_with(text, "\r")) == error);
    if (error == "none") ++accepted;
  }
  CHECK(accepted > 100);
}
