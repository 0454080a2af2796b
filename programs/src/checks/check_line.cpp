#include "check_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view field_separators = " \t\r";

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

std::string unknown_keyword(std::string_view word) {
  return fmt::format("unknown check `{}`; {}", printable(word),
                     suggestion(word.substr(0, check_name_bytes_max), check_keywords()));
}

}  // namespace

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

std::string error_in_fields(std::span<const std::string> fields, const CheckForm& form) {
  if (fields.size() < form.fields_min || fields.front().empty())
    return fmt::format("a field is missing; print {}", form.usage);
  if (fields.size() > form.fields_max) {
    return fmt::format("too many fields; print {}, with double quotes around a field with spaces",
                       form.usage);
  }
  if (fields.front().size() > check_name_bytes_max)
    return fmt::format("a NAME or ID can have {} bytes; shorten it", check_name_bytes_max);
  return {};
}

const std::vector<std::string_view>& check_keywords() {
  static const std::vector<std::string_view> keywords = [] {
    std::vector<std::string_view> words{"@fail"};
    for (const CheckRow& row : check_rows()) words.push_back(row.keyword);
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
  const CheckRow* const row = find_check_row(word);
  if (row == nullptr) return std::unexpected(unknown_keyword(word));
  auto fields = split_fields(text.substr(word.size()));
  if (!fields) {
    return std::unexpected(
        R"(a field begins with a quote, but does not end with one; write a quote inside it as \")");
  }
  std::string error =
      row->parse != nullptr ? row->parse(*fields, row->form) : error_in_fields(*fields, row->form);
  if (!error.empty()) return std::unexpected(std::move(error));
  return CheckLine{row, std::move(*fields)};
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
    for (const CheckRow& row : check_rows()) {
      if (is_here(row.keyword)) return row.keyword;
    }
  }
  return std::nullopt;
}

}  // namespace piccolo::programs
