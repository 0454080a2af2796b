#include "keyspace/entry.hpp"

#include <algorithm>

namespace piccolo::store {
namespace {

constexpr int digit_bits = 7;
constexpr unsigned char more_digits = 1U << digit_bits;

std::size_t length_of(std::uint64_t number) noexcept {
  std::size_t length = 1;
  while (number >= more_digits) {
    number >>= digit_bits;
    ++length;
  }
  return length;
}

char* write_number(char* at, std::uint64_t number) noexcept {
  while (number >= more_digits) {
    *at++ = static_cast<char>(number | more_digits);
    number >>= digit_bits;
  }
  *at++ = static_cast<char>(number);
  return at;
}

// Moves `at` behind the number.
std::uint64_t read_number(const char*& at) noexcept {
  std::uint64_t number = 0;
  for (int shift = 0;; shift += digit_bits) {
    const auto digit = static_cast<unsigned char>(*at++);
    number |= std::uint64_t{digit & (more_digits - 1U)} << shift;
    if (digit < more_digits) return number;
  }
}

Entry::Sizes read_sizes(const char* block) noexcept {
  const char* at = block;
  const std::uint64_t key = read_number(at) / 2;
  const std::uint64_t value = read_number(at);
  return {key, value, static_cast<std::size_t>(at - block)};
}

}  // namespace

Entry::Entry(std::string_view key, std::string_view value) {
  const std::size_t header = length_of(key.size() * 2) + length_of(value.size());
  block_ = new char[header + key.size() + value.size()];
  char* at = write_number(write_number(block_, key.size() * 2), value.size());
  at += key.copy(at, key.size());
  value.copy(at, value.size());
}

Entry::Sizes Entry::sizes() const noexcept { return read_sizes(block_); }

std::string_view Entry::key() const noexcept {
  const Sizes size = sizes();
  return {block_ + size.header, size.key};
}

std::string_view Entry::value() const noexcept {
  const Sizes size = sizes();
  return {block_ + size.header + size.key, size.value};
}

void Entry::append_to(std::string& to) const {
  const std::size_t begin = to.size();
  to.append(block_, sizes().total());
  to[begin] = static_cast<char>(to[begin] & ~1);
}

bool Entry::overwrite(std::string_view value) noexcept {
  const Sizes size = sizes();
  if (is_shared() || size.value != value.size()) return false;
  value.copy(block_ + size.header + size.key, value.size());
  return true;
}

void Entry::release() noexcept {
  if (is_shared()) {
    *block_ = static_cast<char>(*block_ & ~1);
  } else {
    delete[] block_;
  }
}

std::optional<Entry::Sizes> Entry::parse(std::string_view bytes) noexcept {
  // A header of two numbers, each far below 2^63.
  constexpr std::size_t longest_header = 10;
  const std::string_view header = bytes.substr(0, longest_header);
  const auto ends = std::ranges::count_if(
      header, [](char digit) { return static_cast<unsigned char>(digit) < more_digits; });
  if (ends < 2 || (bytes.front() & 1) != 0) return std::nullopt;
  const Sizes size = read_sizes(bytes.data());
  const std::size_t rest = bytes.size() - size.header;
  if (size.key > rest || size.value > rest - size.key) return std::nullopt;
  return size;
}

}  // namespace piccolo::store
