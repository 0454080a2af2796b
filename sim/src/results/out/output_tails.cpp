#include "results/out/output_tails.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {

void OutputTails::add(ProcessId process, std::string_view text) {
  constexpr std::size_t characters_max = 16'384;
  std::string shown(text.substr(0, 4 * (characters_max + 1)));  // at most four bytes each
  std::ranges::replace(shown, '\t', ' ');
  Tail& tail = tails_[process];
  tail.lines.push_back(fmt::format("{:>12}  {}\n", format_seconds(world_.now().time_since_epoch()),
                                   printable(shown, characters_max)));
  tail.bytes += tail.lines.back().size();
  for (; tail.bytes > bytes_max; ++tail.dropped) {
    tail.bytes -= tail.lines.front().size();
    tail.lines.pop_front();
  }
}

std::string OutputTails::text_of(ProcessId process) const {
  const auto found = tails_.find(process);
  if (found == tails_.end()) return {};
  const Tail& tail = found->second;
  std::string text;
  if (tail.dropped > 0) {
    text = fmt::format("-- {} earlier lines omitted: this file has the last {} MiB\n", tail.dropped,
                       bytes_max >> 20U);
  }
  for (const std::string& line : tail.lines) text += line;
  return text;
}

}  // namespace piccolo::sim
