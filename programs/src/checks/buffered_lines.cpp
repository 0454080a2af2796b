#include "buffered_lines.hpp"

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "check_line.hpp"
#include "fail_line.hpp"
#include "ordinary_lines.hpp"

namespace piccolo::programs {
namespace {

std::vector<std::string> check_texts_in(std::string_view lines) {
  std::vector<std::string> texts;
  for (auto end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    std::optional<std::string> text = check_text_of(lines.substr(0, end));
    if (text && intent_of(*text, {.has_called = !texts.empty()}) == LineIntent::check)
      texts.push_back(std::move(*text));
    lines.remove_prefix(end + 1);
  }
  return texts;
}

}  // namespace

bool has_check_line(std::string_view lines) {
  for (const std::string& text : check_texts_in(lines)) {
    const auto line = parse_check_line(text);
    if (line ? line->row->warns_if_lost : parse_fail_line(text).has_value()) return true;
  }
  return false;
}

bool has_delayed_check(std::string_view lines) {
  const bool is_full_buffer = !lines.ends_with('\n');
  std::set<std::pair<std::string_view, std::string>> seen;  // keywords, with the NAME or ID
  for (const std::string& text : check_texts_in(lines)) {
    const auto line = parse_check_line(text);
    if (!line || !line->row->warns_if_buffered) continue;
    if (is_full_buffer || seen.contains({line->row->is_due_after, line->fields.front()}))
      return true;
    seen.emplace(line->row->keyword, line->fields.front());
  }
  return false;
}

}  // namespace piccolo::programs
