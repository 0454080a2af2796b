#include <algorithm>
#include <string>
#include <vector>

#include "checks/fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/run_result.hpp"
#include "property.hpp"
#include "run/scenario/command_text.hpp"

namespace piccolo {
namespace {

rc::Gen<std::string> text_of(const std::string& letters) {
  return rc::gen::container<std::string>(rc::gen::elementOf(letters));
}

TEST_CASE("a command that was joined is split into the same words") {
  rc::prop("any words", [] {
    const auto words = *rc::gen::nonEmpty(rc::gen::container<std::vector<std::string>>(
        text_of("aB_=1 \t\n'\"\\$`*?~#;|&(){}[]\xc3")));
    RC_ASSERT(sim::split_command(sim::join_command(words)).value() == words);
  });
  const std::vector<std::string> words{"A=x y", "./server", "--port=1", "", "it's"};
  CHECK(sim::join_command(words) == R"(A='x y' ./server --port=1 '' 'it'\''s')");
}

TEST_CASE("any command is split, or refused in one line") {
  rc::prop("any text", [] {
    const auto split = sim::split_command(*text_of("a =\t\n'\"\\`;|()"));
    const bool is_usable = split || !has_control_characters(split.error());
    RC_ASSERT(is_usable);
  });
}

TEST_CASE("a line that begins with the word @fail is a failure, whatever follows") {
  rc::prop("any rest", [] {
    const auto line =
        programs::parse_fail_line("\x1b[0m@fail " + *rc::gen::arbitrary<std::string>());
    RC_ASSERT(line.has_value());
    RC_ASSERT(!line->name.empty());
    RC_ASSERT(!has_control_characters(line->name + line->text));
  });
  const auto line = programs::parse_fail_line("@fail lost write: key a: 7\r");
  REQUIRE(line.has_value());
  CHECK(line->name == "lost write");
  CHECK(line->text == "key a: 7");
  CHECK(programs::parse_fail_line("@fail").has_value());
  CHECK_FALSE(programs::parse_fail_line("@failed 7").has_value());
  CHECK_FALSE(programs::parse_fail_line("+ echo @fail x: y").has_value());
}

TEST_CASE("the last lines of a warning do not depend on how seeds are split into shards") {
  rc::prop("any lines", [] {
    const auto texts =
        *rc::gen::container<std::vector<std::string>>(rc::gen::resize(2, text_of("abc12")));
    sim::RunWarning whole;
    std::vector<sim::RunWarning> shards(3);
    for (std::size_t seed = 0; seed < texts.size(); ++seed) {
      const sim::RunWarning one{"", 1, false, 1, {{seed, texts[seed]}}};
      whole.add(one);
      shards[seed % shards.size()].add(one);
    }
    sim::RunWarning merged;
    for (std::size_t index = shards.size(); index-- > 0;) merged.add(shards[index]);
    RC_ASSERT(merged == whole);
    RC_ASSERT(whole.last_lines.size() <= 4U);
    RC_ASSERT(whole.exits == texts.size());
  });
}

}  // namespace
}  // namespace piccolo
