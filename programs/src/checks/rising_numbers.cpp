#include "rising_numbers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <compare>
#include <optional>
#include <tuple>

#include "check_line.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {
namespace {

struct DecimalNumber {
  bool is_negative = false;
  std::string_view whole;     // without leading zeros
  std::string_view fraction;  // without trailing zeros
};

std::optional<DecimalNumber> decimal_number(std::string_view text) noexcept {
  const auto is_digits = [](std::string_view part) {
    return !part.empty() && part.find_first_not_of("0123456789") == std::string_view::npos;
  };
  const bool has_minus = text.starts_with('-');
  if (has_minus || text.starts_with('+')) text.remove_prefix(1);
  std::string_view whole = text.substr(0, text.find('.'));
  std::string_view fraction = whole == text ? "0" : text.substr(whole.size() + 1);
  if (!is_digits(whole) || !is_digits(fraction)) return std::nullopt;
  whole.remove_prefix(std::min(whole.find_first_not_of('0'), whole.size()));
  fraction = fraction.substr(0, fraction.find_last_not_of('0') + 1);
  return DecimalNumber{has_minus && !(whole.empty() && fraction.empty()), whole, fraction};
}

}  // namespace

std::strong_ordering compare_numbers(std::string_view one, std::string_view other) noexcept {
  const DecimalNumber left = decimal_number(one).value_or(DecimalNumber());
  const DecimalNumber right = decimal_number(other).value_or(DecimalNumber());
  if (left.is_negative != right.is_negative) return right.is_negative <=> left.is_negative;
  const auto size = [](const DecimalNumber& number) {
    return std::tuple(number.whole.size(), number.whole, number.fraction);
  };
  return left.is_negative ? size(right) <=> size(left) : size(left) <=> size(right);
}

std::string RisingNumbers::parse(std::vector<std::string>& fields, CheckForm form) {
  if (std::string error = error_in_fields(fields, form); !error.empty()) return error;
  if (fields[1].size() > check_name_bytes_max)
    return fmt::format("N can have {} digits; shorten it", check_name_bytes_max);
  if (decimal_number(fields[1])) return {};
  return fmt::format("`{}` is not a number; print {}, with an N such as 7 or -1.5",
                     printable(fields[1]), form.usage);
}

void RisingNumbers::rises(const LineOrigin& origin, CheckFields fields) {
  const std::string& name = fields[0];
  const std::string& number = fields[1];
  judge_.count_name(name);
  const auto [found, is_first] = greatest_.try_emplace(name, Greatest{number, origin});
  Greatest& greatest = found->second;
  judge_.evaluated("@rises " + name, origin, !is_first);
  if (is_first) {
    return judge_.require(
        fmt::format("`@rises {}` had nothing to compare: no run printed it twice", one_line(name)),
        [&greatest] { return greatest.is_compared; });
  }
  greatest.is_compared = true;
  if (std::is_gt(compare_numbers(number, greatest.number))) {
    greatest = {number, origin, true};
    return;
  }
  judge_.fail_conflict(
      name,
      fmt::format("{} printed {}, which is not greater than the {} that {} printed {}",
                  judge_.who(origin.process), number, greatest.number,
                  judge_.who(greatest.origin.process), Judge::when(greatest.origin)) +
          judge_.caveat(),
      greatest.origin, origin);
}

}  // namespace piccolo::programs
