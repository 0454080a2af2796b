#include "search/shrink/regression_test.hpp"

#include <fmt/format.h>

#include <array>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

constexpr std::string_view catch2_includes =
    R"test(#if __has_include(<catch2/catch_test_macros.hpp>)
#include <catch2/catch_test_macros.hpp>
#else
#include <catch2/catch.hpp>
#endif
)test";

struct TestSyntax {
  std::string_view includes;
  std::string_view head;
  std::string_view fail_to_load;
  std::string_view check_failure;
  std::string_view check_result;
};

const TestSyntax& syntax_of(const TestForm& form) {
  static constexpr std::array<TestSyntax, adapters::framework_count> all{{
      {"#include <gtest/gtest.h>\n", "TEST(Repro, {identifier})", "FAIL() << loaded.error()",
       R"(EXPECT_EQ(failure, ""))", "EXPECT_TRUE(result) << result"},
      {catch2_includes, "TEST_CASE({literal})", "FAIL(loaded.error())", R"(CHECK(failure == ""))",
       "CHECK(result)"},
      {"#include <doctest/doctest.h>\n", "TEST_CASE({literal})", "FAIL(loaded.error())",
       R"(CHECK(failure == ""))", "CHECK(result)"},
      {"#include <boost/test/unit_test.hpp>\n", "BOOST_AUTO_TEST_CASE(Repro{identifier})",
       "BOOST_FAIL(loaded.error())", R"(BOOST_CHECK_EQUAL(failure, ""))",
       "BOOST_CHECK_MESSAGE(result, result)"},
  }};
  return all.at(static_cast<std::size_t>(form.framework));
}

constexpr std::string_view worlds_includes = R"test(#include "piccolo/sim/repro_test.hpp"
#include "piccolo/sim/scenario_file.hpp"
)test";

constexpr std::string_view worlds_declaration =
    R"test(// Define this in your tests. It returns the worlds of the program, with the same names.
std::vector<piccolo::sim::WorldDescription> worlds();
)test";

constexpr std::string_view worlds_body = R"test(  const auto all = worlds();
  const auto loaded = piccolo::sim::parse_scenario({toml},
                                                   "repro.toml", all);
  if (!loaded) {fail};
  const auto& [world, scenario] = *loaded;
  const std::string failure = piccolo::sim::test_repro(*world, scenario);
  {check};
)test";

constexpr std::string_view check_body =
    R"test(  // The arguments select the test that has the world. Change them if you rename that test.
  const auto result = piccolo::sim::check_repro({{{arguments}}}, {toml});
  {check};
)test";

std::string string_literal(std::string_view text) {
  std::string literal = "\"";
  for (const char each : text) {
    const auto byte = static_cast<unsigned char>(each);
    const bool is_plain = byte >= 0x20 && byte < 0x7f && !std::string_view("\"\\?").contains(each);
    literal += is_plain ? std::string(1, each) : fmt::format("\\{:03o}", byte);
  }
  return literal + '"';
}

std::string raw_literal(const std::string& text) {
  std::string mark = "toml";  // the text of a failure could end the literal
  for (unsigned number = 1; text.contains(")" + mark + '"'); ++number)
    mark = fmt::format("toml{}", number);
  return fmt::format("R\"{0}({1}){0}\"", mark, text);
}

// "register.stale-read shrunk" -> "RegisterStaleReadShrunk"
std::string identifier_of(std::string_view text) {
  std::string name;
  bool begins_word = true;
  for (const char each : text) {
    const bool is_lower = each >= 'a' && each <= 'z';
    const bool belongs = is_lower || (each >= 'A' && each <= 'Z') || (each >= '0' && each <= '9');
    if (belongs) name += begins_word && is_lower ? static_cast<char>(each - 'a' + 'A') : each;
    begins_word = !belongs;
  }
  return name;
}

std::string preamble_of(const TestForm& form) {
  const bool is_catch2 = form.framework == RunningTest::Framework::catch2;
  const std::string_view framework = syntax_of(form).includes;
  if (!form.arguments.empty())
    return fmt::format("{}\n#include \"piccolo/sim/check.hpp\"\n", framework);
  if (!is_catch2) return fmt::format("{}\n{}\n{}", framework, worlds_includes, worlds_declaration);
  // A file that includes this one may have `worlds` in an unnamed namespace.
  return fmt::format("{}\n#ifndef TEST_CASE\n{}\n{}#endif\n", worlds_includes, framework,
                     worlds_declaration);
}

std::string body_of(const TestForm& form, const std::string& toml) {
  const TestSyntax& syntax = syntax_of(form);
  if (form.arguments.empty()) {
    return fmt::format(fmt::runtime(worlds_body), fmt::arg("toml", raw_literal(toml)),
                       fmt::arg("fail", syntax.fail_to_load),
                       fmt::arg("check", syntax.check_failure));
  }
  std::string arguments;
  for (const std::string& each : form.arguments)
    arguments += (arguments.empty() ? "" : ", ") + string_literal(each);
  return fmt::format(fmt::runtime(check_body), fmt::arg("arguments", arguments),
                     fmt::arg("toml", raw_literal(toml)), fmt::arg("check", syntax.check_result));
}

}  // namespace

std::string regression_test(const ShrinkResult& result, std::string_view world,
                            std::string_view program, const TestForm& form) {
  // The worlds of all tests of a program have its name, so their filters keep the repros apart.
  std::string source(form.arguments.empty() ? world : "");
  for (const std::string& each : form.arguments) {
    if (each != "--piccolo-check")
      source += (source.empty() ? "" : " ") +
                each.substr(source.empty() && each.starts_with("--") ? each.find('=') + 1 : 0);
  }
  const std::string name =
      fmt::format("{} shrunk from seed {}", source, result.scenario.repro->seed);
  const std::string head = fmt::format(fmt::runtime(syntax_of(form).head),
                                       fmt::arg("literal", string_literal("repro: " + name)),
                                       fmt::arg("identifier", identifier_of(name)));
  return fmt::format(
      "// {}, by `{} shrink --emit-test`. It fails until the bug is fixed.\n\n{}\n{} {{\n{}}}\n",
      one_line(name), program, preamble_of(form), head,
      body_of(form, repro_toml(result, world, program, "repro.toml")));
}

std::string repro_test_case(const ShrinkResult& result, std::string_view world,
                            std::string_view program) {
  return regression_test(result, world, program, {});
}

}  // namespace piccolo::sim
