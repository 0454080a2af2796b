#pragma once

// The part of CBOR (RFC 8949) that the default codec uses: items of definite length, without tags.
// It has only inline functions, so that reports can show messages without linking piccolo::rpc.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace piccolo::rpc::detail {

enum class Major : std::uint8_t { number, negative, bytes, text, array, map, tag, simple, real };

inline constexpr std::uint64_t simple_false = 20, simple_true = 21, simple_null = 22;
inline constexpr unsigned nesting_max = 100;
// Encoding or decoding that begins at this depth has no limit. The caller must provide the stack.
inline constexpr unsigned unlimited_depth = 1U << 31U;

constexpr bool is_too_deep(unsigned depth) noexcept {
  return depth > nesting_max && depth < unlimited_depth;
}

// The start of an item. `argument` is its value, its length or its bits.
struct Head {
  Major major = Major::number;
  std::uint64_t argument = 0;

  bool is_string() const noexcept { return major == Major::bytes || major == Major::text; }
  // How many items follow as its content.
  std::uint64_t items() const noexcept {
    if (major == Major::map) return 2 * argument;
    return major == Major::array ? argument : 0;
  }
};

inline void put_big_endian(std::string& out, std::uint64_t value, std::size_t size) {
  if constexpr (std::endian::native == std::endian::little) value = std::byteswap(value);
  out.append(reinterpret_cast<const char*>(&value) + sizeof value - size, size);
}

inline std::uint64_t big_endian(std::string_view bytes) noexcept {
  std::uint64_t value = 0;
  for (const char each : bytes) value = value << 8U | static_cast<unsigned char>(each);
  return value;
}

inline void put_head(std::string& out, Major major, std::uint64_t argument) {
  constexpr std::uint64_t one_byte = 24;
  const bool is_real = major == Major::real;
  const std::uint64_t type = static_cast<std::uint64_t>(is_real ? Major::simple : major) << 5U;
  if (argument < one_byte && !is_real) return out.push_back(static_cast<char>(type | argument));
  unsigned size_log = is_real ? 3 : 0;
  while (size_log < 3 && argument >> (8U << size_log) != 0) ++size_log;
  out.push_back(static_cast<char>(type | (one_byte + size_log)));
  put_big_endian(out, argument, std::size_t{1} << size_log);
}

// Accepts any bytes. A length is never above the number of bytes that are left.
class CborReader {
 public:
  explicit CborReader(std::string_view bytes) noexcept : rest_(bytes) {}

  bool is_at_end() const noexcept { return rest_.empty(); }
  // Nothing if the bytes are not such an item.
  std::optional<Head> head() noexcept {
    constexpr unsigned one_byte = 24, eight_bytes = 27;
    if (rest_.empty()) return std::nullopt;
    const unsigned first = static_cast<unsigned char>(take(1).front());
    const unsigned info = first & 31U;
    Head next{static_cast<Major>(first >> 5U), info};
    if (info > eight_bytes || next.major == Major::tag) return std::nullopt;
    if (info >= one_byte) {
      const std::size_t size = std::size_t{1} << (info - one_byte);
      if (size > rest_.size()) return std::nullopt;
      next.argument = big_endian(take(size));
    }
    if (next.major == Major::simple && info == eight_bytes) return Head{Major::real, next.argument};
    if (next.major == Major::simple && (info < simple_false || info > simple_null))
      return std::nullopt;
    const bool has_length = next.major >= Major::bytes && next.major <= Major::map;
    if (has_length && next.argument > rest_.size()) return std::nullopt;
    return next;
  }
  // The content of the string whose head was read last.
  std::string_view take(std::size_t size) noexcept {
    const std::string_view part = rest_.substr(0, size);
    rest_.remove_prefix(part.size());
    return part;
  }
  bool skip(std::uint64_t items) noexcept {
    for (; items > 0; --items) {
      const std::optional<Head> next = head();
      if (!next) return false;
      if (next->is_string()) take(next->argument);
      items += next->items();
    }
    return true;
  }

 private:
  std::string_view rest_;
};

}  // namespace piccolo::rpc::detail
