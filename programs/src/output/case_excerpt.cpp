#include "case_excerpt.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <span>

#include "checks/fail_line.hpp"
#include "message_lines.hpp"
#include "piccolo/sim/detail/error_words.hpp"
#include "ruby_messages.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t output_lines_shown = 6;
constexpr std::size_t places_shown = 3;

// Without empty lines, and without those with which runners frame the output of a case.
TextLines informative_lines(std::string_view text) {
  TextLines lines = lines_in(text);
  std::erase_if(lines, [](std::string_view line) {
    line = without_blanks(line);
    return line.empty() || line.starts_with("===") || line.starts_with("---") ||
           line.starts_with("[====") || line.starts_with("[----") ||
           line.starts_with("[  PASSED  ]") || line.starts_with("[  FAILED  ]") ||
           line.ends_with(" FAILED TEST");
  });
  return lines;
}

bool is_frame_of_test(std::string_view line) {
  constexpr std::array<std::string_view, 2> of_test{"test", "spec"};
  constexpr std::array<std::string_view, 7> of_runner{
      "node_modules", "node:", "org.junit", "surefire", "gradle", "opentest4j", "org.testng"};
  return is_stack_frame(line) && detail::mentions_any(line, of_test) &&
         !detail::mentions_any(line, of_runner);
}

// Ruby's runners write the place of the case and its message, and then the backtrace.
TextLines places_in_ruby_body(const TextLines& body) {
  constexpr std::array<std::string_view, 2> of_test{"test", "spec"};
  constexpr std::array<std::string_view, 3> of_runner{"/gems/", "/minitest", "/rspec"};
  TextLines lines(body.begin(), std::ranges::find_if(body, is_ruby_frame));
  std::erase(lines, "Failure:");
  lines.resize(std::min(lines.size(), output_lines_shown));
  const std::size_t size_max = lines.size() + places_shown;
  for (const std::string_view line : body) {
    if (lines.size() < size_max && is_ruby_frame(line) && detail::mentions_any(line, of_test) &&
        !detail::mentions_any(line, of_runner))
      lines.push_back(line);
  }
  return lines;
}

// pytest marks the failing line of each frame with `>`, and Go has no stack at all.
TextLines places_in_body(const TextLines& body) {
  TextLines places;
  for (const std::string_view line : body) {
    const bool is_place = source_place_length(line) > 0 && line.contains(".py:");
    if (line.starts_with("> ") || is_place || is_frame_of_test(line)) places.push_back(line);
  }
  if (places.size() > places_shown) places.resize(places_shown);
  if (!places.empty() || std::ranges::any_of(body, is_stack_frame)) return places;
  if (std::ranges::any_of(body, is_ruby_frame)) return places_in_ruby_body(body);
  return {body.end() - std::min<std::ptrdiff_t>(std::ssize(body), output_lines_shown), body.end()};
}

}  // namespace

std::vector<std::string> excerpt_of(const JunitFile::Failure& failure) {
  constexpr std::size_t characters_max = 200;
  TextLines lines = informative_lines(failure.output ? std::string_view(*failure.output) : "");
  lines.erase(lines.begin(),
              lines.end() - std::min<std::ptrdiff_t>(std::ssize(lines), output_lines_shown));
  std::ranges::copy(places_in_body(informative_lines(failure.body)), std::back_inserter(lines));
  std::vector<std::string> shown;
  shown.reserve(lines.size());
  for (const std::string_view line : lines)
    shown.push_back(sim::cut_line(without_blanks(line), characters_max));
  return shown;
}

}  // namespace piccolo::programs
