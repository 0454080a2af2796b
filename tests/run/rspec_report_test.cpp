// Seeded properties of the reader of RSpec's report. rspec_test.py runs the real RSpec.

#include "output/rspec_report.hpp"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "catch.hpp"
#include "output/failed_cases.hpp"
#include "output/message_lines.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view rspec_wrapper = "RSpec::Core::MultipleExceptionError";

struct MadeReport {
  std::vector<std::string> lines;
  std::vector<std::string> messages;
};

// The messages look like the lines that RSpec itself adds.
MadeReport make_rspec_report(Draws& draws) {
  const std::vector<std::string> texts{"refused",         "1.2) Failure/Error: a", "Failures:",
                                       "Got 2 failures:", "Finished in 1 second",  "IOError:"};
  const auto any_text = [&] { return texts[draws.below(texts.size())]; };
  const std::uint64_t count = draws.between(2, 12);
  MadeReport made{{"Failures:", "", "  1) a store", fmt::format("     Got {} failures:", count)},
                  {}};
  for (std::uint64_t number = 1; number <= count; ++number) {
    const std::string start = fmt::format("     1.{}) ", number);
    const std::string indent(start.size(), ' ');
    const bool has_long_source = draws.chance(1, 2);
    made.lines.push_back(start + "Failure/Error:" + (has_long_source ? "" : " source"));
    if (has_long_source) made.lines.insert(made.lines.end(), {indent + "  source", ""});
    std::string message = draws.chance(1, 2) ? "KeyError:" : "";
    if (!message.empty()) made.lines.push_back(indent + message);
    const std::string last = any_text();
    made.lines.insert(made.lines.end(), {indent + "  text", fmt::format("{}  {}", indent, last),
                                         indent + "# ./refused_spec.rb:1:in `a'", ""});
    made.messages.push_back(message.append(message.empty() ? "text " : " text ").append(last));
  }
  made.lines.emplace_back("Finished in 1 second");
  return made;
}

std::vector<std::string> revealed_messages(const std::vector<std::string>& lines) {
  RspecReport report;
  for (const std::string& line : lines) report.printed(line);
  JunitFile file{{}, {{"a store", "", std::string(rspec_wrapper), std::string(rspec_wrapper)}}};
  report.reveal_errors(file);
  std::vector<std::string> messages;
  for (const FailedCase& each : failed_cases(file)) messages.push_back(each.message);
  return messages;
}

TEST_CASE("rspec: each error of a report is found, whatever its message is") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Draws draws(seed);
    const MadeReport made = make_rspec_report(draws);
    CAPTURE(seed);
    REQUIRE(revealed_messages(made.lines) == made.messages);
  }
}

TEST_CASE("rspec: a report that is cut or interrupted never yields only some of its errors") {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    Draws draws(seed);
    MadeReport made = make_rspec_report(draws);
    const auto place =
        made.lines.begin() + static_cast<std::ptrdiff_t>(draws.below(made.lines.size()));
    if (draws.chance(1, 3)) {
      made.lines.erase(place, made.lines.end());
    } else if (draws.chance(1, 2)) {
      made.lines.erase(place);
    } else {
      made.lines.insert(place, "a line of another process");
    }
    const std::vector<std::string> messages = revealed_messages(made.lines);
    CAPTURE(seed, messages);
    REQUIRE((messages.size() == made.messages.size() ||
             messages == std::vector{std::string(rspec_wrapper)}));
  }
}

}  // namespace
}  // namespace piccolo::programs
