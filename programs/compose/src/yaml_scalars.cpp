#include "yaml_scalars.hpp"

#include <algorithm>
#include <ranges>
#include <vector>

namespace piccolo::compose {
namespace {

constexpr std::size_t nowhere = std::string_view::npos;

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  for (const auto each : std::views::split(text, '\n')) lines.emplace_back(each);
  return lines;
}

struct BlockHeader {
  std::string_view indicators;  // ">-"
  std::size_t content_column;   // the least that its content can have
};

// Of the line "  - key: >- # comment".
BlockHeader header_before(std::string_view before) {
  before.remove_suffix(before.ends_with('\n') ? 1 : 0);
  std::string_view line = before.substr(before.rfind('\n') + 1);
  line = line.substr(0, std::min(line.find(" #"), line.find("\t#")));
  const std::size_t at = line.find_last_of("|>");
  if (at == nowhere) return {"", 0};
  const std::size_t key = line.find_first_not_of(" -");
  const std::size_t dash = line.rfind('-', key);
  return {line.substr(at), line.substr(0, at).contains(':') ? key + 1 : dash + 1};
}

std::string folded(const std::vector<std::string_view>& lines, std::size_t indent) {
  std::string text;
  std::size_t breaks = 0;
  bool was_ordinary = false;  // the last line with text was not indented further
  for (std::string_view line : lines) {
    line.remove_prefix(std::min(indent, line.size()));
    if (!line.empty()) {
      const bool is_ordinary = line.front() != ' ' && line.front() != '\t';
      if (was_ordinary && is_ordinary && --breaks == 0) text += ' ';
      text.append(breaks, '\n').append(line);
      was_ordinary = is_ordinary;
      breaks = 0;
    }
    ++breaks;
  }
  return text.append(breaks - 1, '\n');
}

}  // namespace

std::string single_quoted_text(const ScalarSource& scalar) {
  std::string text;
  for (std::string_view rest = scalar.content; !rest.empty();) {
    const std::string_view blanks = rest.substr(0, rest.find_first_not_of(" \t\n"));
    const auto breaks = static_cast<std::size_t>(std::ranges::count(blanks, '\n'));
    if (blanks.empty()) {
      text += rest.front();
      rest.remove_prefix(rest.starts_with("''") ? 2 : 1);
    } else {
      text += breaks == 0 ? std::string(blanks) : breaks == 1 ? " " : std::string(breaks - 1, '\n');
      rest.remove_prefix(blanks.size());
    }
  }
  return text;
}

void check_double_quoted(const ScalarSource& scalar) {
  const std::vector<std::string_view> lines = lines_of(scalar.content);
  for (std::size_t index = 0; index + 1 < lines.size(); ++index) {
    const std::string_view line = lines[index];
    const std::string_view text = line.substr(0, line.find_last_not_of(" \t") + 1);
    const bool is_before_blank_line =
        index + 2 < lines.size() && lines[index + 1].find_first_not_of(" \t") == nowhere;
    if (!text.ends_with('\\') || (text == line && !text.ends_with("\\\\") && !is_before_blank_line))
      continue;
    scalar.place.fail(
        "a backslash at the end of a line of this string is doubled, or followed by a blank or an "
        "empty line; remove that, or write the string after `|`");
  }
}

std::optional<std::string> block_text(const ScalarSource& scalar) {
  const BlockHeader header = header_before(scalar.before);
  const std::vector<std::string_view> lines = lines_of(scalar.content);
  const auto first = std::ranges::find_if(
      lines, [](std::string_view line) { return line.find_first_not_of(' ') != nowhere; });
  std::size_t indent = first != lines.end() ? first->find_first_not_of(' ') : nowhere;
  if (indent < header.content_column)
    scalar.place.fail("the block before this line is empty; write `\"\"` instead of `|` or `>`");
  if (!header.indicators.starts_with('>') || lines.empty()) return std::nullopt;
  if (const std::size_t at = header.indicators.find_first_of("123456789"); at != nowhere) {
    if (header.content_column == 0) return std::nullopt;
    indent = header.content_column + static_cast<std::size_t>(header.indicators[at] - '1');
  }
  std::string text = folded(lines, indent);
  if (header.indicators.contains('+')) return text;
  const std::size_t size = text.find_last_not_of('\n') + 1;
  if (size == 0) return "";
  return text.substr(0, header.indicators.contains('-') ? size : size + 1);
}

}  // namespace piccolo::compose
