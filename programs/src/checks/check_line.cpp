#include "check_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view field_separators = " \t\r";
constexpr std::size_t any_number = SIZE_MAX;

struct LineForm {
  std::string_view word;
  std::size_t fields_min = 0;
  std::size_t fields_max = 0;
  std::string_view usage;
};

// In the order of `CheckLine::Kind`.
constexpr std::array<LineForm, 13> line_forms{{
    {"@acked", 2, 2, "`@acked NAME VALUE`"},
    {"@has", 1, any_number, "`@has NAME VALUE...`"},
    {"@rises", 2, 2, "`@rises NAME N`"},
    {"@enter", 1, 1, "`@enter NAME`"},
    {"@leave", 1, 1, "`@leave NAME`"},
    {"@call", 2, any_number,
     "`@call ID read KEY`, `@call ID write KEY VALUE`, `@call ID cas KEY OLD NEW` or "
     "`@call ID txn STEP...`"},
    {"@return", 1, 2, "`@return ID` or `@return ID VALUE`"},
    {"@failed", 1, any_number, "`@failed ID`"},
    {"@reached", 1, any_number, "`@reached NAME`"},
    {"@once", 1, any_number, "`@once NAME VALUE...`"},
    {"@same", 2, 2, "`@same NAME VALUE`"},
    {"@begin", 2, 2, "`@begin NAME ID`"},
    {"@end", 2, 2, "`@end NAME ID`"},
}};

constexpr std::array<LineForm, 4> call_forms{{
    {"read", 3, 3, "`@call ID read KEY`"},
    {"write", 4, 4, "`@call ID write KEY VALUE`"},
    {"cas", 5, 5, "`@call ID cas KEY OLD NEW`"},
    {"txn", 4, any_number, "`@call ID txn append KEY VALUE read KEY ...`"},
}};

bool is_letter(char c) noexcept { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// Removes a field in quotes from the beginning of the text. Nothing if its quotes do not end it.
std::optional<std::string> take_quoted_field(std::string_view& text) {
  std::string field;
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (text[at] == '"') {
      text.remove_prefix(at + 1);
      if (!text.empty() && !field_separators.contains(text.front())) break;
      return field;
    }
    if (text.substr(at, 2) == "\\\"" || text.substr(at, 2) == "\\\\") ++at;
    field += text[at];
  }
  return std::nullopt;
}

std::optional<std::vector<std::string>> split_fields(std::string_view text) {
  std::vector<std::string> fields;
  for (text = without_blanks(text); !text.empty(); text = without_blanks(text)) {
    if (text.front() == '"') {
      auto field = take_quoted_field(text);
      if (!field) return std::nullopt;
      fields.push_back(std::move(*field));
    } else {
      fields.emplace_back(text.substr(0, text.find_first_of(field_separators)));
      text.remove_prefix(fields.back().size());
    }
  }
  return fields;
}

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

std::string unknown_keyword(std::string_view word) {
  return fmt::format("unknown check `{}`; {}", printable(word),
                     suggestion(word.substr(0, check_name_bytes_max), check_keywords()));
}

// Empty if there is none.
std::string mistake_in(const CheckLine& line, LineForm form) {
  const std::vector<std::string>& fields = line.fields;
  if (line.kind == CheckLine::Kind::call && fields.size() >= form.fields_min) {
    const auto* const found = std::ranges::find(call_forms, fields[1], &LineForm::word);
    if (found == call_forms.end())
      return fmt::format("unknown operation `{}`; print {}", printable(fields[1]), form.usage);
    form = *found;
  }
  if (line.kind == CheckLine::Kind::returned && fields.size() > 1 && fields[1].starts_with('['))
    form.fields_max = any_number;  // the lists of a transaction
  if (fields.size() < form.fields_min || fields.front().empty())
    return fmt::format("a field is missing; print {}", form.usage);
  if (fields.size() > form.fields_max) {
    return fmt::format("too many fields; print {}, with double quotes around a field with spaces",
                       form.usage);
  }
  if (fields.front().size() > check_name_bytes_max)
    return fmt::format("a NAME or ID can have {} bytes; shorten it", check_name_bytes_max);
  if (line.kind != CheckLine::Kind::rises) return {};
  if (fields[1].size() > check_name_bytes_max)
    return fmt::format("N can have {} digits; shorten it", check_name_bytes_max);
  if (!decimal_number(fields[1])) {
    return fmt::format("`{}` is not a number; print {}, with an N such as 7 or -1.5",
                       printable(fields[1]), form.usage);
  }
  return {};
}

}  // namespace

const std::vector<std::string_view>& check_keywords() {
  static const std::vector<std::string_view> keywords = [] {
    std::vector<std::string_view> words{"@fail"};
    for (const LineForm& form : line_forms) words.push_back(form.word);
    return words;
  }();
  return keywords;
}

std::optional<std::string> check_text_of(std::string_view line) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (!line.contains('@')) return std::nullopt;
  if (line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
  const std::string plain = without_colours(line);
  for (std::string_view rest = without_blanks(plain); rest.size() > 1;) {
    if (rest[0] == '@' && is_letter(rest[1])) return std::string(rest);
    rest = without_blanks(rest.substr(std::min(rest.find('\r'), rest.size())));
  }
  return std::nullopt;
}

std::expected<CheckLine, std::string> parse_check_line(std::string_view text) {
  const std::string_view word = text.substr(0, text.find_first_of(field_separators));
  const auto* const form = std::ranges::find(line_forms, word, &LineForm::word);
  if (form == line_forms.end()) return std::unexpected(unknown_keyword(word));
  auto fields = split_fields(text.substr(word.size()));
  if (!fields) {
    return std::unexpected(
        R"(a field begins with a quote, but does not end with one; write a quote inside it as \")");
  }
  CheckLine line{static_cast<CheckLine::Kind>(form - line_forms.begin()), std::move(*fields)};
  // Like those of C++ programs, the name of a probe can have several words.
  if (line.kind == CheckLine::Kind::reached && !line.fields.empty()) {
    for (std::size_t at = 1; at < line.fields.size(); ++at) line.fields[0] += ' ' + line.fields[at];
    line.fields.resize(1);
  }
  if (std::string mistake = mistake_in(line, *form); !mistake.empty())
    return std::unexpected(std::move(mistake));
  return line;
}

std::optional<std::string_view> keyword_inside(std::string_view line) noexcept {
  for (std::size_t at = line.find('@'); at != std::string_view::npos; at = line.find('@', at + 1)) {
    const std::size_t opening = line.substr(0, at).find_last_not_of("f\"'`");
    if (opening != std::string_view::npos && opening + 1 < at && line[opening] == '(') continue;
    const std::string_view rest = line.substr(at);
    const auto is_here = [rest](std::string_view word) {
      return rest.starts_with(word) && rest.substr(word.size()).starts_with(' ');
    };
    if (is_here("@fail")) return "@fail";
    const auto* const form = std::ranges::find_if(line_forms, is_here, &LineForm::word);
    if (form != line_forms.end()) return form->word;
  }
  return std::nullopt;
}

std::strong_ordering compare_numbers(std::string_view one, std::string_view other) noexcept {
  const DecimalNumber left = decimal_number(one).value_or(DecimalNumber());
  const DecimalNumber right = decimal_number(other).value_or(DecimalNumber());
  if (left.is_negative != right.is_negative) return right.is_negative <=> left.is_negative;
  const auto size = [](const DecimalNumber& number) {
    return std::tuple(number.whole.size(), number.whole, number.fraction);
  };
  return left.is_negative ? size(right) <=> size(left) : size(left) <=> size(right);
}

}  // namespace piccolo::programs
