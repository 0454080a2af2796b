#include "transaction_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "judge.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view list_punctuation = "[], \t\"'";
constexpr std::string_view steps_usage = "print `append KEY VALUE` or `read KEY` for each step";

}  // namespace

std::vector<sim::ListTransaction::Step> parse_steps(std::span<const std::string> fields) {
  using Kind = sim::ListTransaction::Step::Kind;
  std::vector<sim::ListTransaction::Step> steps;
  while (!fields.empty()) {
    const bool is_read = fields[0] == "read";
    if (!is_read && fields[0] != "append")
      throw BadLine(fmt::format("unknown step {}; {}", Judge::shown(fields[0]), steps_usage));
    const std::size_t size = is_read ? 2 : 3;
    if (fields.size() < size) throw BadLine(fmt::format("a field is missing; {}", steps_usage));
    const std::string value = is_read ? "" : fields[2];
    if (!is_read && (value.empty() || value.find_first_of(list_punctuation) != std::string::npos)) {
      throw BadLine(
          fmt::format("{} cannot be an element of a list; use a value without blanks, commas, "
                      "brackets or quotes",
                      Judge::shown(value)));
    }
    steps.push_back({is_read ? Kind::read : Kind::append, fields[1], value});
    fields = fields.subspan(size);
  }
  return steps;
}

std::vector<std::vector<std::string>> parse_lists(std::span<const std::string> fields) {
  constexpr const char* not_lists = "not a list; print `[1,2,3]` or `[]` for each `read`";
  std::vector<std::vector<std::string>> lists;
  bool is_inside = false;
  for (std::string_view rest : fields) {
    while (!rest.empty()) {
      const std::size_t size = std::min(rest.find_first_of(list_punctuation), rest.size());
      if (is_inside == (rest.front() == '[')) throw BadLine(not_lists);
      if (!is_inside) lists.emplace_back();
      if (size > 0) lists.back().emplace_back(rest.substr(0, size));
      is_inside = rest.front() != ']';
      rest.remove_prefix(std::max<std::size_t>(size, 1));
    }
  }
  if (is_inside) throw BadLine(not_lists);
  return lists;
}

}  // namespace piccolo::programs
