// Scripts turn whole numbers into all their digits. Those of data version 2 run on Lua's own code,
// so they show that the edited code does the same in every other respect.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "catch.hpp"
#include "current_keyspace.hpp"
#include "piccolo/core/random.hpp"

namespace exact_numbers_test {

using piccolo::test::CurrentKeyspace;

struct UneditedKeyspace : CurrentKeyspace {
  UneditedKeyspace() {
    data.clear();
    data.apply({.version = 2});
  }
};

TEST_CASE("each way from a fencing number to a text keeps its digits") {
  const std::string expression =
      GENERATE("'' .. n", "n .. ''", "'' .. n + 0 .. ''", "(n .. n):sub(17)", "tostring(n)",
               "cjson.encode(n)", "tostring(-n):sub(2)", "cjson.encode({a = n}):sub(6, -2)",
               "table.concat({n})", "table.concat({'', ''}, n)", "string.format('%s', n)",
               "string.format('%d', n)", "string.sub(n, 1)", "string.upper(n)", "string.rep(n, 1)",
               "string.match(n, '.*')", "(string.gsub('x', 'x', n))",
               "(string.gsub('x', 'x', {x = n}))", "(function() return '' .. n end)()");
  CAPTURE(expression);
  CHECK(CurrentKeyspace().eval("local n = 1798789427701001 return " + expression) ==
        "$16\r\n1798789427701001\r\n");
}

TEST_CASE("other numbers, metamethods and data version 2 stay as they were") {
  for (const char* const script :
       {"return 1 / 3 .. ' ' .. 1e14 + 0.5 .. ' ' .. 2^53 .. ' ' .. 1e300 .. ' ' .. 1 / 0",
        "local n = 1e15 + 1 local text = n .. '' return type(n)",
        "local t = setmetatable({}, {__concat = function(a, b) return type(a) .. type(b) end}) "
        "return {1e15 .. t, t .. 1e15}"}) {
    CHECK(CurrentKeyspace().eval(script) == UneditedKeyspace().eval(script));
  }
  CHECK(UneditedKeyspace().eval("return 1e15 + 1 .. tostring(1e15 + 1)") ==
        "$10\r\n1e+151e+15\r\n");
}

// `E` becomes an expression, and `S` statements.
std::string expand(std::string_view form, int depth, piccolo::Draws& draws) {
  constexpr std::array expressions{"'x'",
                                   "7",
                                   "a",
                                   "b",
                                   "E .. E",
                                   "E .. E .. E",
                                   "(E and E or E)",
                                   "(a == E and nothing or E)",
                                   "tostring(E == E)",
                                   "({E, E})[2]",
                                   "(function(...) S return E .. select('#', ...) end)(E)"};
  constexpr std::array statements{
      "out[#out + 1] = E",           "local b = E",           "S\nS\nS",
      "if E ~= E then S else S end", "for a = 1, 2 do S end", "for _, b in ipairs({E, E}) do S end",
      "while E do S break end",      "repeat S until E"};
  std::string text;
  for (const char each : form) {
    if (each == 'E') {
      text +=
          expand(expressions.at(draws.below(depth > 0 ? expressions.size() : 4)), depth - 1, draws);
    } else if (each == 'S') {
      text +=
          expand(statements.at(draws.below(depth > 0 ? statements.size() : 2)), depth - 1, draws);
    } else {
      text += each;
    }
  }
  return text;
}

TEST_CASE("random scripts with concatenations give the results and errors of Lua") {
  piccolo::Draws draws = piccolo::Random(1).stream("scripts");
  CurrentKeyspace edited;
  UneditedKeyspace unedited;
  int errors = 0;
  for (int round = 0; round < 500; ++round) {
    const std::string script = expand(
        "local out, a, b, nothing = {}, 1, 'b'\nS\nS\nout[#out + 1] = b .. (#out > 0 and E or "
        "nothing) return out",
        4, draws);
    CAPTURE(script);
    const std::string expected = unedited.eval(script);
    REQUIRE_FALSE(expected.contains("compiling"));
    REQUIRE(edited.eval(script) == expected);
    if (expected.starts_with('-')) ++errors;
  }
  CHECK((errors > 10 && errors < 250));
}

TEST_CASE("the added calls are no steps") {
  CHECK(CurrentKeyspace().eval("local a, s = 'a' for i = 1, 3e6 do s = a .. a end return #s") ==
        ":2\r\n");
}

TEST_CASE("the operand of a long list is no instruction") {
  std::string script = "local list = {";
  for (int item = 0; item < 29'000; ++item) script += "1,";
  CHECK(CurrentKeyspace().eval(script + "} return #list .. ''") == "$5\r\n29000\r\n");
}

}  // namespace exact_numbers_test
