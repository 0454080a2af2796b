#include "protocol/glob.hpp"

#include <algorithm>
#include <cstddef>

namespace piccolo::store {
namespace {

// `at` is after the bracket, and is moved past the class. As in Redis, it need not be closed.
bool is_in_glob_class(std::string_view pattern, std::size_t& at, unsigned char letter) noexcept {
  const auto take = [&] { return static_cast<unsigned char>(pattern[at++]); };
  const bool is_negated = at < pattern.size() && pattern[at] == '^';
  if (is_negated) ++at;
  bool is_found = false;
  while (at < pattern.size()) {
    unsigned char first = take();
    if (first == ']') break;
    unsigned char last = first;
    if (first == '\\' && at < pattern.size()) {
      first = take();
      last = first;
    } else if (at + 1 < pattern.size() && pattern[at] == '-') {
      ++at;
      last = take();
    }
    is_found = is_found || (letter >= std::min(first, last) && letter <= std::max(first, last));
  }
  return is_found != is_negated;
}

// Moves `at` past one element other than a star.
bool fits_glob_element(std::string_view pattern, std::size_t& at, char letter) noexcept {
  const char element = pattern[at++];
  if (element == '?') return true;
  if (element == '[') return is_in_glob_class(pattern, at, static_cast<unsigned char>(letter));
  if (element == '\\' && at < pattern.size()) return pattern[at++] == letter;
  return element == letter;
}

}  // namespace

// Only the last star is ever tried again: whatever an earlier one could take, it can take too.
std::optional<bool> match_glob(std::string_view pattern, std::string_view text,
                               std::int64_t& steps_left) noexcept {
  std::size_t at = 0;
  std::size_t read = 0;
  std::size_t after_star = 0;  // 0: no star yet
  std::size_t read_at_star = 0;
  while (steps_left > 0) {
    --steps_left;
    if (at < pattern.size() && pattern[at] == '*') {
      after_star = ++at;
      read_at_star = read;
      if (at == pattern.size()) return true;
      continue;
    }
    if (read == text.size()) return at == pattern.size();
    const std::size_t begin = at;
    const bool fits = at < pattern.size() && fits_glob_element(pattern, at, text[read]);
    if (at > begin) steps_left -= static_cast<std::int64_t>(at - begin - 1);
    if (fits) {
      ++read;
    } else if (after_star == 0) {
      return false;
    } else {
      at = after_star;
      read = ++read_at_star;
    }
  }
  return std::nullopt;
}

}  // namespace piccolo::store
