#include "run/sanitizer_lines.hpp"

#include <algorithm>
#include <array>

namespace piccolo::sim {

bool is_sanitizer_summary(std::string_view line) noexcept {
  constexpr std::string_view start = "SUMMARY: ";
  if (!line.starts_with(start)) return false;
  line.remove_prefix(start.size());
  return line.substr(0, line.find(' ')).ends_with("Sanitizer:");
}

bool is_shadow_legend(std::string_view line) noexcept {
  // The last entries, of which versions have more or fewer.
  constexpr auto entries = std::to_array<std::string_view>(
      {"  Container overflow: ", "  Array cookie: ", "  Intra object redzone: ",
       "  ASan internal: ", "  Left alloca redzone: ", "  Right alloca redzone: ",
       "  Shadow gap: "});
  return std::ranges::any_of(entries,
                             [line](std::string_view each) { return line.contains(each); });
}

}  // namespace piccolo::sim
