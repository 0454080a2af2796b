#include "scalars.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <utility>

namespace piccolo::compose {
namespace {

constexpr std::string_view decimal_digits = "0123456789";

template <class Number, class... Format>
std::optional<Number> whole_number(std::string_view text, Format... format) {
  Number number{};
  const char* const end = text.data() + text.size();
  const auto result = std::from_chars(text.data(), end, number, format...);
  return result.ec == std::errc() && result.ptr == end ? std::optional(number) : std::nullopt;
}

std::optional<double> take_decimal(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789."));
  text.remove_prefix(digits.size());
  return whole_number<double>(digits);
}

// Without a sign.
std::optional<std::uint64_t> yaml_integer(std::string_view text) {
  if (text.size() < 2 || text.front() != '0') return whole_number<std::uint64_t>(text, 10);
  const int letter = std::tolower(static_cast<unsigned char>(text[1]));
  if (letter == 'x') return whole_number<std::uint64_t>(text.substr(2), 16);
  if (letter == 'b') return whole_number<std::uint64_t>(text.substr(2), 2);
  return whole_number<std::uint64_t>(text.substr(letter == 'o' ? 2 : 1), 8);
}

// As Go prints it: the shortest digits, with an exponent from a million on.
std::string go_decimal(double number) {
  const bool is_fixed = number == 0 || (number >= 1e-4 && number < 1e6);
  std::array<char, 64> text{};
  const auto format = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number, format).ptr};
}

class CommandSplitter {
 public:
  explicit CommandSplitter(std::string_view text) : rest_(text) {}

  std::optional<Words> split() {
    while (!rest_.empty() && result_.stopped_at == '\0') {
      if (!read(take())) return std::nullopt;
    }
    if (closer_ != '\0') return std::nullopt;
    end_word();
    return std::move(result_);
  }

 private:
  bool read(char next) {
    const bool is_verbatim = closer_ == '`' || closer_ == ')';
    if (next == '\\' && closer_ != '\'') {
      if (rest_.empty()) return false;
      const char escaped = take();
      if (is_verbatim) add('\\');
      add(is_verbatim ? escaped : escaped == 'n' ? '\n' : escaped == 't' ? '\t' : escaped);
    } else if (closer_ == '\0') {
      return read_unquoted(next);
    } else {
      if (next != closer_ || is_verbatim) add(next);
      if (next == closer_) closer_ = '\0';
    }
    return true;
  }

  bool read_unquoted(char next) {
    if (std::string_view(" \t\r\n").contains(next)) {
      end_word();
    } else if (next == '\'' || next == '"') {
      closer_ = next;
      has_word_ = true;
    } else if (std::string_view(";&|<>").contains(next)) {
      result_.stopped_at = next;
      // The descriptor of `2>file`.
      if (next == '>' && word_.find_first_not_of(decimal_digits) == std::string::npos)
        has_word_ = has_word_ && word_.empty();
    } else {
      if (next == ')' || (next == '(' && !word_.ends_with('$'))) return false;
      if (next == '(' || next == '`') closer_ = next == '(' ? ')' : '`';
      add(next);
    }
    return true;
  }

  void add(char next) {
    word_ += next;
    has_word_ = true;
  }

  void end_word() {
    if (std::exchange(has_word_, false)) result_.words.push_back(std::exchange(word_, {}));
  }

  char take() {
    const char first = rest_.front();
    rest_.remove_prefix(1);
    return first;
  }

  std::string_view rest_;
  Words result_;
  std::string word_;
  bool has_word_ = false;
  char closer_ = '\0';  // of the open quote, backquote or `$(`
};

}  // namespace

std::optional<Words> split_command(std::string_view text) { return CommandSplitter(text).split(); }

std::string join_command(std::span<const std::string> words) {
  const auto is_safe = [](char each) {
    return std::isalnum(static_cast<unsigned char>(each)) != 0 ||
           std::string_view("_-+./:,@%=").contains(each);
  };
  std::string line;
  for (const std::string& word : words) {
    const bool would_assign = line.empty() && word.contains('=');
    if (!line.empty()) line += ' ';
    if (!word.empty() && !would_assign && std::ranges::all_of(word, is_safe)) {
      line += word;
      continue;
    }
    line += '\'';
    for (const char each : word) line += each == '\'' ? std::string("'\\''") : std::string(1, each);
    line += '\'';
  }
  return line;
}

std::string text_of_plain(const std::string& written) {
  if (written == "True" || written == "TRUE") return "true";
  if (written == "False" || written == "FALSE") return "false";
  if (written.find_first_of("+-.0123456789") != 0) return written;
  std::string digits = written;
  std::erase(digits, '_');
  const std::string sign = written.front() == '-' ? "-" : "";
  if (written.front() == '-' || written.front() == '+') digits.erase(0, 1);
  if (const auto integer = yaml_integer(digits)) return sign + std::to_string(*integer);
  if (digits.find_first_of(".0123456789") != 0) return written;
  const auto decimal = whole_number<double>(digits);
  return decimal ? sign + go_decimal(*decimal) : written;
}

Duration duration_in(const Value& value) {
  constexpr std::array<std::pair<std::string_view, double>, 9> units{{{"ns", 1},
                                                                      {"us", 1e3},
                                                                      {"µs", 1e3},
                                                                      {"ms", 1e6},
                                                                      {"s", 1e9},
                                                                      {"m", 60e9},
                                                                      {"h", 3600e9},
                                                                      {"d", 86'400e9},
                                                                      {"w", 604'800e9}}};
  std::string_view rest = value.text();
  if (rest == "0") return Duration(0);
  double nanoseconds = 0;
  do {
    const std::optional<double> number = take_decimal(rest);
    const auto unit = std::ranges::find_if(
        units, [rest](const auto& each) { return rest.starts_with(each.first); });
    if (!number || unit == units.end()) value.fail_as_not("a time such as `10s` or `1m30s`");
    rest.remove_prefix(unit->first.size());
    nanoseconds += *number * unit->second;
  } while (!rest.empty());
  return Duration(static_cast<std::int64_t>(std::min(nanoseconds, 86'400e9)));
}

std::int64_t bytes_in(const Value& value) {
  std::string_view rest = value.text();
  if (rest == "-1") return -1;
  std::optional<double> number = take_decimal(rest);
  std::string unit(rest.substr(rest.starts_with(' ') ? 1 : 0));
  for (char& each : unit) each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
  const std::size_t power =
      unit.empty() ? std::string::npos : std::string_view("kmgtp").find(unit[0]);
  if (power != std::string::npos) unit.erase(0, unit.ends_with("ib") ? 2 : 1);
  if (!number || !(unit.empty() || unit == "b")) value.fail_as_not("a size such as `512m` or `2g`");
  if (power != std::string::npos)
    *number *= static_cast<double>(std::uint64_t{1024} << (10 * power));
  return static_cast<std::int64_t>(std::min(*number, 1e18));
}

std::int64_t integer_in(const Value& value, std::int64_t low, std::int64_t high) {
  const auto number = whole_number<std::int64_t>(value.text());
  if (!number || *number < low || *number > high)
    value.fail_as_not(fmt::format("a number from {} to {}", low, high));
  return *number;
}

}  // namespace piccolo::compose
