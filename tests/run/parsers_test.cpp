#include <algorithm>
#include <string>
#include <vector>

#include "checks/fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/run_result.hpp"
#include "property.hpp"

namespace piccolo {
namespace {

rc::Gen<std::string> text_of(const std::string& letters) {
  return rc::gen::container<std::string>(rc::gen::elementOf(letters));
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
