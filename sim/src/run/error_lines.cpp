#include "run/error_lines.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "faults/patterns.hpp"
#include "piccolo/sim/detail/error_words.hpp"
#include "secrets/masking.hpp"

namespace piccolo::detail {

bool mentions_any(std::string_view line, std::span<const std::string_view> words) {
  std::string lower(line);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return std::ranges::any_of(words,
                             [&lower](std::string_view word) { return lower.contains(word); });
}

bool mentions_error(std::string_view line) {
  constexpr std::array<std::string_view, 7> signs{"error",   "fatal",  "panic",   "exception",
                                                  "corrupt", "assert", "critical"};
  return mentions_any(line, signs);
}

}  // namespace piccolo::detail

namespace piccolo::sim {
namespace {

using piccolo::detail::mentions_error;
using ErrorLine = RunTotals::ErrorLine;

}  // namespace

void ErrorLines::printed(std::string_view node, std::string_view line) {
  constexpr std::size_t per_run_max = 100;
  constexpr std::size_t characters_max = 300;
  if (examples_.size() == per_run_max || !mentions_error(line.substr(0, characters_max))) return;
  std::string blanked(line);  // the writer of the outputs would not recognise a secret's words
  blank_secrets(blanked);
  const auto [found, is_new] = examples_.try_emplace(line_pattern(blanked));
  if (is_new) found->second = std::string(node) + ": " + cut_line(line, characters_max);
}

std::vector<ErrorLine> ErrorLines::totals(std::uint64_t seed) const {
  std::vector<ErrorLine> lines;
  lines.reserve(examples_.size());
  for (const auto& [words, example] : examples_) lines.push_back({words, 1, seed, example});
  return lines;
}

void add_error_lines(std::vector<ErrorLine>& to, const std::vector<ErrorLine>& from) {
  constexpr std::size_t lines_max = 1000;
  for (const ErrorLine& line : from) {
    const auto place = std::ranges::lower_bound(to, line.words, {}, &ErrorLine::words);
    if (place == to.end() || place->words != line.words) {
      to.insert(place, line);
      continue;
    }
    const std::uint64_t runs = place->runs + line.runs;
    if (line.seed < place->seed) *place = line;
    place->runs = runs;
  }
  if (to.size() > lines_max) to.resize(lines_max);
}

std::vector<ErrorLine> rarest_first(std::vector<ErrorLine> lines) {
  std::ranges::sort(
      lines, {}, [](const ErrorLine& line) { return std::tie(line.runs, line.seed, line.words); });
  return lines;
}

}  // namespace piccolo::sim
