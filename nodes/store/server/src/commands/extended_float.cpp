#include "commands/extended_float.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdlib>
#include <utility>
#include <vector>

#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {
namespace {

constexpr std::size_t longest_float = 5 * 1024 - 1;
// Numbers are below 2^highest_power. Below 2^lowest_power they would be rounded to 0.
constexpr std::int64_t highest_power = 16'384;
constexpr std::int64_t lowest_power = -16'446;

// A whole number of any size.
class Natural {
 public:
  explicit Natural(std::uint64_t number = 0)
      : limbs_{static_cast<std::uint32_t>(number), static_cast<std::uint32_t>(number >> 32U)} {
    trim();
  }

  std::int64_t bits() const noexcept {
    return limbs_.empty() ? 0 : std::ssize(limbs_) * 32 - std::countl_zero(limbs_.back());
  }
  std::uint32_t limb(std::size_t index) const noexcept {
    return index < limbs_.size() ? limbs_[index] : 0;
  }

  void multiply_add(std::uint32_t factor, std::uint32_t addend) {
    std::uint64_t carry = addend;
    for (std::uint32_t& each : limbs_) {
      carry += std::uint64_t{each} * factor;
      each = static_cast<std::uint32_t>(carry);
      carry >>= 32U;
    }
    if (carry != 0) limbs_.push_back(static_cast<std::uint32_t>(carry));
  }

  // Returns the remainder.
  std::uint32_t divide(std::uint32_t divisor) {
    std::uint64_t rest = 0;
    for (std::size_t index = limbs_.size(); index-- > 0;) {
      rest = rest << 32U | limbs_[index];
      limbs_[index] = static_cast<std::uint32_t>(rest / divisor);
      rest %= divisor;
    }
    trim();
    return static_cast<std::uint32_t>(rest);
  }

  // Adds or subtracts. The result must not be negative.
  void add(const Natural& other, int sign) {
    limbs_.resize(std::max(limbs_.size(), other.limbs_.size()) + 1);
    std::int64_t carry = 0;
    for (std::size_t index = 0; index < limbs_.size(); ++index) {
      carry += std::int64_t{limbs_[index]} + sign * std::int64_t{other.limb(index)};
      limbs_[index] = static_cast<std::uint32_t>(carry);
      carry >>= 32;
    }
    trim();
  }

  // Multiplies by 2^power, and rounds to the nearest number, or the even one of two.
  void scale(std::int64_t power) {
    if (power >= 0) {
      limbs_.insert(limbs_.begin(), static_cast<std::size_t>(power / 32), 0);
      multiply_add(1U << power % 32, 0);
      return trim();
    }
    const std::int64_t below_half = -power - 1;
    const auto end = limbs_.begin() + std::min(below_half / 32, std::ssize(limbs_));
    bool has_rest = std::any_of(limbs_.begin(), end, [](std::uint32_t each) { return each != 0; });
    limbs_.erase(limbs_.begin(), end);
    has_rest = divide(1U << below_half % 32) != 0 || has_rest;
    const bool has_half = divide(2) != 0;
    if (has_half && (has_rest || limb(0) % 2 == 1)) multiply_add(1, 1);
  }

 private:
  void trim() noexcept {
    while (!limbs_.empty() && limbs_.back() == 0) limbs_.pop_back();
  }

  std::vector<std::uint32_t> limbs_;  // lowest first
};

// The nearest number to `digits` * 2^exponent. Unless it is 0, its mantissa has the highest bit
// set.
ExtendedFloat nearest_extended(bool is_negative, Natural digits, std::int64_t exponent) {
  if (digits.bits() == 0) return {};
  while (digits.bits() != 64) {  // twice if rounding up adds a bit
    exponent += digits.bits() - 64;
    digits.scale(64 - digits.bits());
  }
  return {is_negative, std::uint64_t{digits.limb(1)} << 32U | digits.limb(0), exponent,
          exponent + 64 > highest_power};
}

ExtendedFloat decimal_to_extended(bool is_negative, Natural digits, std::int64_t power) {
  const auto take_factor = [](std::int64_t& tens) {
    std::uint32_t factor = 1;
    for (; tens > 0 && factor < 1'000'000'000; --tens) factor *= 10;
    return factor;
  };
  if (power >= 0) {
    while (power > 0) digits.multiply_add(take_factor(power), 0);
    return nearest_extended(is_negative, std::move(digits), 0);
  }
  const std::int64_t extra_bits = 70 - power * 10 / 3;  // the quotient keeps more than 64
  digits.scale(extra_bits);
  bool has_rest = false;
  for (power = -power; power > 0;) has_rest = digits.divide(take_factor(power)) != 0 || has_rest;
  digits.multiply_add(2, has_rest ? 1 : 0);
  return nearest_extended(is_negative, std::move(digits), -extra_bits - 1);
}

// Removes a sign. Returns whether it was a minus.
bool take_sign(std::string_view& text) noexcept {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative;
}

// Removes digits, and appends them to `digits`. Returns how many there were.
std::int64_t take_digits(std::string_view& text, std::uint32_t base, Natural& digits) {
  constexpr std::string_view names = "0123456789abcdefABCDEF";
  std::int64_t count = 0;
  for (; !text.empty(); text.remove_prefix(1), ++count) {
    const std::size_t place = names.find(text.front());
    const std::size_t digit = place < 16 ? place : place - 6;
    if (digit >= base) break;
    digits.multiply_add(base, static_cast<std::uint32_t>(digit));
  }
  return count;
}

// All of `text`: nothing, or the letter and a number.
std::optional<std::int64_t> parse_float_exponent(std::string_view text, std::string_view letter) {
  if (text.empty()) return 0;
  if (!is_word(text.substr(0, 1), letter)) return std::nullopt;
  text.remove_prefix(1);
  const bool is_negative = take_sign(text);
  Natural digits;
  if (take_digits(text, 10, digits) == 0 || !text.empty()) return std::nullopt;
  const std::int64_t size = digits.bits() > 20 ? 1 << 20 : digits.limb(0);
  return is_negative ? -size : size;
}

}  // namespace

std::optional<ExtendedFloat> parse_extended(std::string_view text) {
  if (text.size() > longest_float) return std::nullopt;
  const bool is_negative = take_sign(text);
  if (is_word(text, "inf") || is_word(text, "infinity")) return ExtendedFloat{.is_infinite = true};
  const bool is_hex = is_word(text.substr(0, 2), "0x");
  if (is_hex) text.remove_prefix(2);
  const std::uint32_t base = is_hex ? 16 : 10;
  Natural digits;
  const std::int64_t before_point = take_digits(text, base, digits);
  std::int64_t after_point = 0;
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    after_point = take_digits(text, base, digits);
  }
  const std::optional<std::int64_t> exponent = parse_float_exponent(text, is_hex ? "p" : "e");
  if (before_point + after_point == 0 || !exponent) return std::nullopt;
  if (digits.bits() == 0) return ExtendedFloat{};
  const std::int64_t power = *exponent - after_point * (is_hex ? 4 : 1);
  // Certainly out of range, and slow to calculate.
  if (!is_hex && std::abs(power * 10 / 3 + digits.bits()) > highest_power + 200)
    return std::nullopt;
  const ExtendedFloat number = is_hex ? nearest_extended(is_negative, std::move(digits), power)
                                      : decimal_to_extended(is_negative, std::move(digits), power);
  if (number.is_infinite || number.exponent + 64 <= lowest_power) return std::nullopt;
  return number;
}

ExtendedFloat add_extended(const ExtendedFloat& one, const ExtendedFloat& other) {
  if (one.is_infinite || other.is_infinite) return {.is_infinite = true};
  if (one.mantissa == 0) return other;
  if (other.mantissa == 0) return one;
  const bool is_first_larger =
      std::pair(one.exponent, one.mantissa) > std::pair(other.exponent, other.mantissa);
  const ExtendedFloat& larger = is_first_larger ? one : other;
  const ExtendedFloat& smaller = is_first_larger ? other : one;
  Natural sum(larger.mantissa);
  sum.scale(larger.exponent - smaller.exponent);
  sum.add(Natural(smaller.mantissa), one.is_negative == other.is_negative ? 1 : -1);
  return nearest_extended(larger.is_negative, std::move(sum), smaller.exponent);
}

std::string format_extended(const ExtendedFloat& number) {
  constexpr std::size_t decimals = 17;
  Natural digits(number.mantissa);
  for (std::size_t count = 0; count < decimals; ++count) digits.multiply_add(10, 0);
  digits.scale(number.exponent);
  if (digits.bits() == 0) return "0";
  std::string text;
  while (digits.bits() > 0 || text.size() <= decimals) {
    text.insert(0, fmt::format("{:09}", digits.divide(1'000'000'000)));
  }
  text.insert(text.size() - decimals, ".");
  text.erase(0, std::min(text.find_first_not_of('0'), text.find('.') - 1));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return number.is_negative ? "-" + text : text;
}

std::uint64_t extended_work(std::string_view text, const std::optional<ExtendedFloat>& number) {
  const auto bits = static_cast<std::uint64_t>(number ? std::abs(number->exponent) : highest_power);
  const std::uint64_t limbs = 32 + bits / 32 + std::min(text.size(), longest_float) / 4;
  return 4 * limbs * limbs;
}

}  // namespace piccolo::store
