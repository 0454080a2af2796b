#include "variables.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"

namespace piccolo::compose {
namespace {

std::string_view variable_name_in(std::string_view text) {
  constexpr std::string_view letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
  if (text.empty() || (text.front() >= '0' && text.front() <= '9')) return {};
  return text.substr(0, text.find_first_not_of(letters));
}

// `text` begins with `{`. If the braces of its line are not balanced, the last one counts.
std::size_t closing_brace(std::string_view text) {
  std::size_t last = std::string_view::npos;
  std::size_t open = 0;
  for (std::size_t at = 0; at < text.size() && text[at] != '\n'; ++at) {
    if (text[at] == '{') ++open;
    if (text[at] != '}') continue;
    last = at;
    if (--open == 0) break;
  }
  return last;
}

struct Interpolation {
  const Lookup& lookup;
  const Place& place;
  Budget& budget;
  Text result = {};

  void add(std::string_view text, std::size_t depth) {
    check_depth(place, depth);
    for (;;) {
      const std::size_t dollar = text.find('$');
      result.text += text.substr(0, dollar);
      if (dollar == std::string_view::npos) return;
      text.remove_prefix(dollar + 1);
      if (const std::string_view name = variable_name_in(text); !name.empty()) {
        add_variable(name);
        text.remove_prefix(name.size());
      } else if (text.starts_with('{')) {
        const std::size_t end = closing_brace(text);
        if (end == std::string_view::npos || !add_braced(text.substr(1, end - 1), depth))
          fail_as_invalid(end == std::string_view::npos ? text : text.substr(0, end + 1));
        text.remove_prefix(end + 1);
      } else {
        result.text += '$';
        if (text.starts_with('$')) text.remove_prefix(1);
      }
    }
  }

  void add_variable(std::string_view name) {
    if (const Text* const value = lookup(name)) {
      budget.charge(place, 0, value->text.size());
      result.text += value->text;
      if (result.unset.empty()) result.unset = value->unset;
    } else if (result.unset.empty()) {
      result.unset = fmt::format(
          "{0}: the variable `{1}` is not set; export it, add it to `.env`, or write "
          "`${{{1}:-default}}`; `$$` is a literal `$`",
          place.text(), printable(name));
    }
  }

  bool add_braced(std::string_view inside, std::size_t depth) {
    const std::string_view name = variable_name_in(inside);
    if (name.empty()) return false;
    inside.remove_prefix(name.size());
    if (inside.empty()) {
      add_variable(name);
      return true;
    }
    const bool needs_text = inside.starts_with(':');
    if (needs_text) inside.remove_prefix(1);
    if (inside.empty() || !std::string_view("-+?").contains(inside.front())) return false;
    const Text* const value = lookup(name);
    const bool is_set = value != nullptr && !(needs_text && value->text.empty());
    if (inside.front() == '+') {
      if (is_set) add(inside.substr(1), depth + 1);
    } else if (is_set || (inside.front() == '?' && place.source->is_outline)) {
      add_variable(name);
    } else if (inside.front() == '-') {
      add(inside.substr(1), depth + 1);
    } else {
      const std::string reason =
          inside.size() > 1 ? " (" + printable(inside.substr(1), 200) + ")" : "";
      place.fail(fmt::format("the variable `{}` is {}{}; export it, or add it to `.env`",
                             printable(name), value != nullptr ? "empty" : "not set", reason));
    }
    return true;
  }

  [[noreturn]] void fail_as_invalid(std::string_view text) const {
    place.fail(
        fmt::format("`${}` is not a variable; write `${{NAME}}`, `${{NAME:-default}}`, or `$$` for "
                    "a literal `$`",
                    printable(text)));
  }
};

}  // namespace

Variables variables_in(const std::vector<std::string>& environment) {
  Variables variables;
  for (const std::string& each : environment) {
    const std::size_t equals = each.find('=');
    if (equals != std::string::npos) variables[each.substr(0, equals)] = {each.substr(equals + 1)};
  }
  return variables;
}

const Text* find_variable(const Variables& variables, std::string_view name) {
  const auto found = variables.find(name);
  if (found == variables.end()) return nullptr;
  found->second.was_looked_up = true;
  return &found->second;
}

Text interpolate(std::string_view text, const Lookup& lookup, const Place& place, Budget& budget) {
  Interpolation interpolation{lookup, place, budget};
  interpolation.add(text, 0);
  return std::move(interpolation.result);
}

void interpolate_values(Value& value, Budget& budget) {
  for (Value& each : value.items) interpolate_values(each, budget);
  if (!value.scalar.text.contains('$')) return;
  const Variables& variables = *value.place.source->variables;
  const auto lookup = [&variables](std::string_view name) {
    return find_variable(variables, name);
  };
  value.scalar = interpolate(value.scalar.text, lookup, value.place, budget);
  value.is_plain = false;
}

}  // namespace piccolo::compose
