#include "scripts/frozen/pattern.hpp"

#include <algorithm>

namespace piccolo::store::lua {
namespace {

constexpr int pattern_depth_max = 200;

bool is_between(char letter, char low, char high) noexcept {
  const auto code = [](char each) { return static_cast<unsigned char>(each); };
  return code(low) <= code(letter) && code(letter) <= code(high);
}

// Whether `%name` matches.
bool escape_matches(char letter, char name) noexcept {
  const bool is_lower = is_between(letter, 'a', 'z');
  const bool is_upper = is_between(letter, 'A', 'Z');
  const bool is_digit = is_between(letter, '0', '9');
  const bool is_negated = is_between(name, 'A', 'Z');
  switch (is_negated ? name - 'A' + 'a' : name) {
    case 'a':
      return (is_lower || is_upper) != is_negated;
    case 'c':
      return (is_between(letter, 0, 31) || letter == 127) != is_negated;
    case 'd':
      return is_digit != is_negated;
    case 'l':
      return is_lower != is_negated;
    case 'p':
      return (is_between(letter, '!', '~') && !is_lower && !is_upper && !is_digit) != is_negated;
    case 's':
      return (letter == ' ' || is_between(letter, '\t', '\r')) != is_negated;
    case 'u':
      return is_upper != is_negated;
    case 'w':
      return (is_lower || is_upper || is_digit) != is_negated;
    case 'x':
      return (is_digit || is_between(letter, 'a', 'f') || is_between(letter, 'A', 'F')) !=
             is_negated;
    case 'z':
      return (letter == '\0') != is_negated;
    default:
      return letter == name;
  }
}

// `set` has its brackets.
bool set_matches(char letter, std::string_view set) noexcept {
  const bool is_negated = set[1] == '^';
  const std::size_t end = set.size() - 1;
  for (std::size_t at = is_negated ? 2 : 1; at < end; ++at) {
    bool is_found = set[at] == letter;
    if (set[at] == '%') {
      is_found = escape_matches(letter, set[++at]);
    } else if (set[at + 1] == '-' && at + 2 < end) {
      is_found = is_between(letter, set[at], set[at + 2]);
      at += 2;
    }
    if (is_found) return !is_negated;
  }
  return is_negated;
}

}  // namespace

std::optional<std::size_t> Matcher::match_at(std::size_t begin) {
  count_ = 0;
  const End end = match(begin, 0, 0);
  if (end) whole_ = text_.substr(begin, *end - begin);
  return end;
}

void Matcher::push_capture(std::size_t index) const {
  if (index == 0 && count_ == 0) return push_text(state_, whole_);
  if (index >= count_) raise(state_, "invalid capture index");
  const Capture& capture = captures_[index];
  if (capture.kind == Capture::Kind::open) raise(state_, "unfinished capture");
  if (capture.kind == Capture::Kind::position) {
    return lua_pushinteger(state_, static_cast<lua_Integer>(capture.begin + 1));
  }
  push_text(state_, text_.substr(capture.begin, capture.end - capture.begin));
}

int Matcher::push_captures() const {
  const std::size_t count = std::max<std::size_t>(count_, 1);
  luaL_checkstack(state_, static_cast<int>(count), "too many captures");
  for (std::size_t index = 0; index < count; ++index) push_capture(index);
  return static_cast<int>(count);
}

Matcher::End Matcher::match(std::size_t at, std::size_t item, int depth) {
  if (depth > pattern_depth_max) {
    sandbox_of(state_).refuse("pattern too complex: the limit is 200 repetitions and parentheses");
  }
  while (item < pattern_.size()) {
    spend(state_, 1);
    const char first = pattern_[item];
    const char second = pattern_at(item + 1);
    if (first == '(') return open_capture(at, item + 1, depth + 1);
    if (first == ')') return close_capture(at, item + 1, depth + 1);
    if (first == '$' && second == '\0') return at == text_.size() ? End(at) : End();
    if (first == '%' && (second == 'b' || second == 'f' || is_between(second, '0', '9'))) {
      const End end = match_escape(at, item);
      if (!end) return {};
      at = *end;
      continue;
    }
    const std::size_t suffix = end_of_class(item);
    if (std::string_view("?*+-").contains(pattern_at(suffix))) {
      return repeat(at, item, suffix, depth + 1);
    }
    if (!class_matches(at, item, suffix)) return {};
    ++at;
    item = suffix;
  }
  return at;
}

Matcher::End Matcher::open_capture(std::size_t at, std::size_t item, int depth) {
  if (count_ == captures_.size()) raise(state_, "too many captures");
  const bool is_position = pattern_at(item) == ')';
  captures_[count_++] = {is_position ? Capture::Kind::position : Capture::Kind::open, at, at};
  const End end = match(at, is_position ? item + 1 : item, depth);
  if (!end) --count_;
  return end;
}

Matcher::End Matcher::close_capture(std::size_t at, std::size_t item, int depth) {
  std::size_t after = count_;
  while (after != 0 && captures_[after - 1].kind != Capture::Kind::open) --after;
  if (after == 0) raise(state_, "invalid pattern capture");
  Capture& capture = captures_[after - 1];
  capture.kind = Capture::Kind::closed;
  capture.end = at;
  const End end = match(at, item, depth);
  if (!end) capture.kind = Capture::Kind::open;
  return end;
}

Matcher::End Matcher::repeat(std::size_t at, std::size_t item, std::size_t suffix, int depth) {
  const char how = pattern_[suffix];
  if (how == '-') {
    for (;; ++at) {
      if (const End end = match(at, suffix + 1, depth)) return end;
      if (!class_matches(at, item, suffix)) return {};
    }
  }
  const std::size_t least = how == '+' ? 1 : 0;
  std::size_t count = 0;
  while ((how != '?' || count == 0) && class_matches(at + count, item, suffix)) ++count;
  for (std::size_t after = count + 1; after > least; --after) {
    if (const End end = match(at + after - 1, suffix + 1, depth)) return end;
  }
  return {};
}

// %bxy, %f[set], or %1 to %9. Moves `item` past it.
Matcher::End Matcher::match_escape(std::size_t at, std::size_t& item) const {
  const char name = pattern_[item + 1];
  item += 2;
  if (name == 'b') {
    if (item + 2 > pattern_.size()) raise(state_, "unbalanced pattern");
    item += 2;
    return match_balanced(at, pattern_[item - 2], pattern_[item - 1]);
  }
  if (name == 'f') {
    if (pattern_at(item) != '[') raise(state_, "missing '[' after '%f' in pattern");
    const std::string_view set = pattern_.substr(item, end_of_class(item) - item);
    item += set.size();
    const bool is_frontier = !set_matches(at == 0 ? '\0' : text_[at - 1], set) &&
                             set_matches(at == text_.size() ? '\0' : text_[at], set);
    return is_frontier ? End(at) : End();
  }
  const auto index = static_cast<std::size_t>(name - '1');
  if (index >= count_ || captures_[index].kind == Capture::Kind::open) {
    raise(state_, "invalid capture index");
  }
  const Capture& capture = captures_[index];
  const std::string_view earlier = text_.substr(capture.begin, capture.end - capture.begin);
  spend(state_, earlier.size() / 64);
  const bool repeats =
      capture.kind == Capture::Kind::closed && text_.substr(at).starts_with(earlier);
  return repeats ? End(at + earlier.size()) : End();
}

Matcher::End Matcher::match_balanced(std::size_t at, char opening, char closing) const {
  if (at == text_.size() || text_[at] != opening) return {};
  std::size_t unclosed = 1;
  while (++at < text_.size()) {
    spend(state_, 1);
    if (text_[at] == closing) {
      if (--unclosed == 0) return at + 1;
    } else if (text_[at] == opening) {
      ++unclosed;
    }
  }
  return {};
}

std::size_t Matcher::end_of_class(std::size_t item) const {
  if (pattern_[item] == '%') {
    if (item + 1 == pattern_.size()) raise(state_, "malformed pattern (ends with '%')");
    return item + 2;
  }
  if (pattern_[item] != '[') return item + 1;
  std::size_t end = item + (pattern_at(item + 1) == '^' ? 2 : 1);
  do {  // the first letter of a set may be `]`
    if (end >= pattern_.size()) raise(state_, "malformed pattern (missing ']')");
    end += pattern_[end] == '%' ? 2U : 1U;
  } while (pattern_at(end) != ']');
  spend(state_, (end - item) / 2);
  return end + 1;
}

bool Matcher::class_matches(std::size_t at, std::size_t item, std::size_t item_end) const {
  spend(state_, 1 + (item_end - item) / 4);
  if (at == text_.size()) return false;
  switch (pattern_[item]) {
    case '.':
      return true;
    case '%':
      return escape_matches(text_[at], pattern_[item + 1]);
    case '[':
      return set_matches(text_[at], pattern_.substr(item, item_end - item));
    default:
      return text_[at] == pattern_[item];
  }
}

}  // namespace piccolo::store::lua
