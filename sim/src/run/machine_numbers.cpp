#include "run/machine_numbers.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace piccolo::sim {
namespace {

constexpr std::string_view number_labels =
    " errno fd length line pgid pid port ppid process signal size thread tid ";
constexpr std::string_view number_units = " bytes kb kib mb mib milliseconds ms seconds ";

bool is_decimal(char c) noexcept { return c >= '0' && c <= '9'; }
bool is_word_character(char c) noexcept {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

bool is_among_words(std::string_view list, std::string_view word) {
  std::string lower = " ";
  for (const char c : word) lower += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return !word.empty() && list.contains(lower + " ");
}

// `pid 1043`, `(PID=1043)`, `"pid": 1043` and `process id 1043`.
bool ends_with_label(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" =:#\"") + 1);
  if (text.ends_with(" id") || text.ends_with(" ID") || text.ends_with("_id"))
    text.remove_suffix(3);
  std::size_t begin = text.size();
  while (begin > 0 && is_word_character(text[begin - 1])) --begin;
  return is_among_words(number_labels, text.substr(begin));
}

bool begins_with_unit(std::string_view text) {
  if (!text.starts_with(' ')) return false;
  text.remove_prefix(1);
  const auto size = std::ranges::find_if_not(text, is_word_character) - text.begin();
  return is_among_words(number_units, text.substr(0, static_cast<std::size_t>(size)));
}

// Whether the line has a time of day, followed only by words without lower-case letters, such as a
// time zone or a level.
bool ends_with_timestamp(std::string_view line) {
  constexpr std::string_view shape = "00:00:00";
  const auto fits = [](char c, char wanted) { return wanted == '0' ? is_decimal(c) : c == wanted; };
  for (std::size_t end = line.size(); end >= shape.size(); --end) {
    if (std::ranges::equal(line.substr(end - shape.size(), shape.size()), shape, fits)) return true;
    if (line[end - 1] >= 'a' && line[end - 1] <= 'z') return false;
  }
  return false;
}

// `12:00:01 UTC [1043]` of PostgreSQL, `sshd[1043]:` of syslog, `1043:M` of Redis, and
// `12:00:01 1043 db.cc:7]` of glog.
bool is_in_log_prefix(std::string_view before, std::string_view after) {
  if (before.size() > 1 && before.back() == '[' && is_word_character(before[before.size() - 2]) &&
      after.starts_with("]:"))
    return true;
  const bool begins_line = before.empty() || before.back() == '`';
  if (begins_line && after.size() > 2 && after[0] == ':' && after[2] == ' ') return true;
  // Without brackets, only the name of a source file tells it from the start of the message.
  const std::string_view next = after.substr(0, after.find(' ', 1));
  return (before.ends_with('[') || next.ends_with(']')) && ends_with_timestamp(before);
}

}  // namespace

void blank_machine_numbers(std::string& text) {
  const std::string whole = text;
  const std::string_view all = whole;
  for (std::size_t begin = 0; begin < all.size();) {
    std::size_t end = begin;
    while (end < all.size() && is_word_character(all[end])) ++end;
    const std::string_view word = all.substr(begin, end - begin);
    if (word.size() > 2 && std::ranges::all_of(word, is_decimal)) {
      std::string_view before = all.substr(0, begin);
      before.remove_prefix(before.rfind('\n') + 1);
      const std::string_view after = all.substr(end);
      if (ends_with_label(before) || begins_with_unit(after) || is_in_log_prefix(before, after))
        text.replace(begin, word.size(), word.size(), ' ');
    }
    begin = end + 1;
  }
}

}  // namespace piccolo::sim
