// Properties of the reader of Compose files. compose_test.py has its keys and messages.

#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "compose_input.hpp"
#include "property.hpp"
#include "scalars.hpp"
#include "simple_command.hpp"

namespace piccolo::compose {
namespace {

std::string sample_project() {
  std::ifstream file(PICCOLO_COMPOSE_SAMPLE);
  return {std::istreambuf_iterator<char>(file), {}};
}

rc::Gen<std::string> text_from(const std::string& letters) {
  return rc::gen::container<std::string>(rc::gen::elementOf(letters));
}

std::string with_each(std::string_view text, char letter, std::string_view replacement) {
  std::string result;
  for (const char each : text) result += each == letter ? replacement : std::string_view(&each, 1);
  return result;
}

}  // namespace

TEST_CASE("compose: a joined command is split into its words, without a shell") {
  rc::prop("by Compose's rules and by those of `ready`", [] {
    auto words =
        *rc::gen::container<std::vector<std::string>>(text_from("ab= \t\n'\"\\$`();&|<#*"));
    words.insert(words.begin(), "program");
    const std::string line = join_command(words);
    RC_ASSERT(split_command(line).value().words == words);
    RC_ASSERT(programs::split_simple_command(line, {}).value() == words);
  });
}

TEST_CASE("compose: any text reaches a service, from YAML and from `.env`") {
  rc::prop("if it is escaped", [] {
    const std::string text = *text_from("aS{}:-+?$'\"\\ #=");
    const std::string in_yaml = with_each(with_each(text, '$', "$$"), '\'', "''");
    const std::string in_env =
        with_each(with_each(with_each(text, '\\', "\\\\"), '"', "\\\""), '$', "\\$");
    const auto sections = read_project("services: {a: {image: x, environment: ['A=" + in_yaml +
                                       "', 'B=${EMPTY:-$V}']}}\fV=\"" + in_env + "\"");
    RC_ASSERT(sections.value().at(0).environment == (std::vector{"A=" + text, "B=" + text}));
  });
}

TEST_CASE("compose: line ends and byte order marks change nothing") {
  const std::string sample = sample_project();
  const auto expected = read_project(sample);
  INFO((expected ? "" : expected.error()));
  REQUIRE(expected.value().size() == 4);
  const std::string mark = "\xEF\xBB\xBF";
  CHECK(read_project(with_each(sample, '\n', "\r\n")) == expected);
  CHECK(read_project(mark + with_each(sample, '\f', "\f" + mark)) == expected);
}

TEST_CASE("compose: a damaged project is read, or refused with a place") {
  const std::string sample = sample_project();
  const std::vector<std::string> pieces{
      "",     " ",  "\n",  "\t",   ": ",      "- ",      "[",   "]",       "{",          "}",
      ",",    "'",  "\"",  "\\",   "$",       "${",      "#",   "*common", "&common ",   "<<: ",
      "null", "[]", "{a}", "\xff", "!reset ", "\n---\n", "web", "-1",      "!override ", "? "};
  std::size_t accepted = 0;
  std::size_t refused = 0;
  rc::prop("after each edit", [&] {
    for (int round = 0; round < 20; ++round) {
      std::string text = sample;
      const auto below = [](std::size_t end) {
        return *rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, end));
      };
      for (std::size_t edits = 1 + below(3); edits > 0; --edits) {
        const std::size_t at = below(text.size());
        const std::size_t size = below(12);
        text.replace(at, size, pieces[below(pieces.size())]);
      }
      ++(read_project(text) ? accepted : refused);
    }
  });
  CHECK(accepted > 20);
  CHECK(refused > 20);
}

}  // namespace piccolo::compose
