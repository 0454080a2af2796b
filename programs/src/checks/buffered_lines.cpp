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
    if (line ? line->kind != CheckLine::Kind::reached : parse_fail_line(text).has_value())
      return true;
  }
  return false;
}

bool has_delayed_check(std::string_view lines) {
  using enum CheckLine::Kind;
  const bool is_full_buffer = !lines.ends_with('\n');
  std::set<std::pair<CheckLine::Kind, std::string>> seen;
  for (const std::string& text : check_texts_in(lines)) {
    const auto line = parse_check_line(text);
    if (!line || line->kind == has || line->kind == once || line->kind == same) continue;
    const auto follows = [&](CheckLine::Kind earlier, CheckLine::Kind later) {
      return line->kind == later && seen.contains({earlier, line->fields.front()});
    };
    if (is_full_buffer || follows(call, returned) || follows(enter, leave) || follows(rises, rises))
      return true;
    seen.emplace(line->kind, line->fields.front());
  }
  return false;
}

}  // namespace piccolo::programs
