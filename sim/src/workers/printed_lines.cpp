#include "workers/printed_lines.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/sim/detail/log_line.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t printed_bytes_max = std::size_t{8} << 20U;
constexpr std::size_t characters_shown = 200;

// Where to begin showing two long lines, so that their difference is visible.
std::size_t shown_from(const std::string& one, const std::string& other) {
  const auto equal = static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
  const bool is_visible = one == other || equal < characters_shown * 3 / 4;
  return is_visible ? 0 : equal - characters_shown / 4;
}

}  // namespace

bool PrintedLines::is_full() const noexcept { return bytes_ >= printed_bytes_max; }

void PrintedLines::add(TimePoint at, std::string_view program, std::string_view text) {
  if (is_full()) return;
  bytes_ += sizeof(Line) + text.size();
  lines_.push_back({at, std::string(program), std::string(text)});
}

std::string PrintedLines::tell(std::size_t index, std::size_t from) const {
  if (index == lines_.size()) return "  no further line";
  const Line& line = lines_[index];
  std::string blanked(line.text);
  if (from > 0) blank_secrets(blanked);
  const std::string text = cut_line(blanked.substr(from), characters_shown);
  return format_log_line(line.at, line.program, from > 0 ? "..." + text : text);
}

std::optional<std::string> PrintedLines::first_difference(const PrintedLines& other) const {
  const auto [here, there] = std::ranges::mismatch(lines_, other.lines_);
  const bool has_here = here != lines_.end();
  const bool has_there = there != other.lines_.end();
  if (!has_here && !has_there) return std::nullopt;
  const auto index = static_cast<std::size_t>(here - lines_.begin());
  const std::size_t from = has_here && has_there ? shown_from(here->text, there->text) : 0;
  return fmt::format("the output of the programs first differs at line {}:\n{}\n{}", index + 1,
                     tell(index, from), other.tell(index, from));
}

}  // namespace piccolo::sim
