#pragma once

// The numbers of INCRBYFLOAT. Redis uses `long double`, which differs between processors. This is
// that of x86, with a mantissa of 64 bits, calculated with integers.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::store {

struct ExtendedFloat {
  bool is_negative = false;
  std::uint64_t mantissa = 0;  // the number is mantissa * 2^exponent
  std::int64_t exponent = 0;
  bool is_infinite = false;
};

// Accepts what Redis accepts: all of the text must be a decimal or hexadecimal number within the
// range, or an infinity.
std::optional<ExtendedFloat> parse_extended(std::string_view text);
// Infinite also where the sum is not a number.
ExtendedFloat add_extended(const ExtendedFloat& one, const ExtendedFloat& other);
// A finite number, rounded to 17 decimals, without zeros at their end.
std::string format_extended(const ExtendedFloat& number);

// An estimate for `Content::add_work`, of calculating with a number and of parsing its text.
std::uint64_t extended_work(std::string_view text, const std::optional<ExtendedFloat>& number);

}  // namespace piccolo::store
