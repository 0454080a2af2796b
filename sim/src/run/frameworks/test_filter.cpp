#include "run/frameworks/test_filter.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace piccolo::sim {
namespace {

// In a filter, `:` and `-` separate patterns, and `?` is any character.
std::vector<std::string> google_test_filter(std::string name, int repetitions) {
  std::ranges::replace_if(name, [](char each) { return each == ':' || each == '-'; }, '?');
  std::vector<std::string> filter{"--gtest_filter=" + name};
  if (name.contains("DISABLED_")) filter.emplace_back("--gtest_also_run_disabled_tests");
  // The calls of `check` are counted through all repetitions.
  if (repetitions != 1) filter.push_back("--gtest_repeat=" + std::to_string(repetitions));
  return filter;
}

// A name as a test specification, in which some characters have a meaning.
std::string specification_of(std::string_view name) {
  std::string text;
  for (const char each : name) {
    const bool is_prefix = text.empty() && (each == '-' || name.starts_with("exclude:"));
    if (is_prefix || std::string_view("\\,[]\"~").contains(each)) text += '\\';
    text += each;
  }
  return text;
}

// Keeps the options that decide which calls of `check` a test case makes.
std::vector<std::string> catch2_filter(std::string_view name,
                                       std::span<const std::string> arguments) {
  constexpr std::array<std::string_view, 3> options{"-c", "--section", "--rng-seed"};
  std::vector<std::string> filter{specification_of(name)};
  for (std::size_t at = 0; at < arguments.size(); ++at) {
    const std::string& word = arguments[at];
    if (std::ranges::count(options, word.substr(0, word.find('='))) == 0) continue;
    filter.push_back(word);
    if (!word.contains('=') && at + 1 < arguments.size()) filter.push_back(arguments[++at]);
  }
  return filter;
}

// Likewise. `,` separates patterns, and `?` is any character.
std::vector<std::string> doctest_filter(std::string name, std::span<const std::string> arguments) {
  constexpr std::array<std::string_view, 10> options{
      "-sc", "-subcase",    "-sce", "-subcase-exclude", "-scfl", "-subcase-filter-levels",
      "-ts", "-test-suite", "-ns",  "-no-skip"};
  std::ranges::replace_if(
      name, [](char each) { return std::string_view(",\\*").contains(each); }, '?');
  std::vector<std::string> filter{"--test-case=" + name};
  for (const std::string& word : arguments) {
    const std::string option = word.substr(0, word.find('='));
    if (std::ranges::any_of(options, [&](std::string_view end) { return option.ends_with(end); }))
      filter.push_back(word);
  }
  return filter;
}

}  // namespace

std::vector<std::string> filter_of(const RunningTest& test,
                                   std::span<const std::string> arguments) {
  switch (test.framework) {
    case adapters::Framework::google_test:
      return google_test_filter(test.name, test.adapter->repetitions());
    case adapters::Framework::catch2:
      return catch2_filter(test.name, arguments);
    case adapters::Framework::doctest:
      return doctest_filter(test.name, arguments);
    case adapters::Framework::boost_test:
      return {"--run_test=" + test.name};
  }
  std::unreachable();
}

}  // namespace piccolo::sim
