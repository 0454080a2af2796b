#include "assertion_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>

#include "check_line.hpp"
#include "fail_line.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

using Json = nlohmann::json;

constexpr std::size_t details_max = 1000;  // characters

// Details can hold anything, and some SDKs then write what is not JSON: NaN, Infinity, or a string
// with raw bytes. The assertion must count all the same.
std::string repaired_json(std::string_view line) {
  constexpr std::array<std::string_view, 7> not_numbers{"NaN",  "Infinity", "-Infinity", "nan",
                                                        "-nan", "inf",      "-inf"};
  std::string text;
  bool is_in_string = false;
  while (!line.empty()) {
    const auto* const word = std::ranges::find_if(
        not_numbers, [line](std::string_view each) { return line.starts_with(each); });
    std::size_t length = 1;
    if (!is_in_string && word != not_numbers.end()) {
      length = word->size();
      text += fmt::format(R"("{}")", *word);
    } else if (is_in_string && (line.starts_with("\\ud") || line.starts_with("\\uD"))) {
      text += "\\\\";  // may be half of a surrogate pair
    } else if (is_in_string && (line.front() < ' ' || line.front() > '~')) {
      text += '?';
    } else {
      length = line.front() == '\\' ? std::min<std::size_t>(line.size(), 2) : 1;
      is_in_string ^= line.front() == '"';
      text += line.substr(0, length);
    }
    line.remove_prefix(length);
  }
  return text;
}

// Without the values that are nested so deeply that writing them could overflow the stack.
Json shallow_json(std::string_view text) {
  constexpr int depth_max = 32;
  return Json::parse(
      text, [](int depth, Json::parse_event_t, const Json&) { return depth <= depth_max; }, false);
}

std::string place_of(const Json& location) {
  const auto file = location.find("file");
  if (file == location.end() || !file->is_string()) return {};
  const std::string name = sim::cut_line(file->get<std::string>(), check_name_bytes_max);
  if (name.empty()) return {};
  const auto line = location.find("begin_line");
  return line != location.end() && line->is_number() ? name + ':' + line->dump() : name;
}

// The SDK for Python writes the condition as it got it, such as a list or None. A string is more
// likely a mistake, such as "false".
std::optional<bool> truth_of(const Json& condition) {
  if (condition.is_boolean()) return condition.get<bool>();
  if (condition.is_number()) return condition != 0;
  if (condition.is_string()) return std::nullopt;
  return !condition.empty();
}

std::expected<AssertionLine, std::string> assertion_in(const Json& object) {
  constexpr std::array<std::string_view, 3> types{"always", "sometimes", "reachability"};
  const auto member = [&object](const char* key) {
    const auto found = object.find(key);
    return found == object.end() ? Json() : *found;
  };
  const auto text = [&member](const char* key) {
    const Json value = member(key);
    return value.is_string() ? value.get<std::string>() : std::string();
  };
  const auto* const type = std::ranges::find(types, text("assert_type"));
  if (type == types.end())
    return std::unexpected(R"(`assert_type` must be "always", "sometimes" or "reachability")");
  for (const char* const key : {"hit", "must_hit"}) {
    if (!member(key).is_boolean())
      return std::unexpected(fmt::format("`{}` must be true or false", key));
  }
  const auto condition = truth_of(member("condition"));
  if (!condition || !object.contains("condition"))
    return std::unexpected("`condition` must be true or false");
  AssertionLine assertion{static_cast<AssertionLine::Type>(type - types.begin()),
                          member("hit").get<bool>(), member("must_hit").get<bool>(), *condition};
  const std::string message = text("message");
  assertion.message = sim::cut_line(message.empty() ? text("id") : message, details_max);
  if (assertion.message.empty()) return std::unexpected("`message` must be a string with a name");
  assertion.place = place_of(member("location"));
  if (const Json details = member("details"); !details.empty())
    assertion.details = sim::cut_line(details.dump(), details_max);
  return assertion;
}

}  // namespace

std::expected<std::optional<AssertionLine>, std::string> parse_assertion_line(
    std::string_view line) {
  line = without_blanks(line);
  const bool is_object = line.starts_with('{') && line.ends_with('}');
  if (line.empty() || (is_object && !line.contains("antithesis_assert"))) return std::nullopt;
  Json json = shallow_json(line);
  if (json.is_discarded()) json = shallow_json(repaired_json(line));
  if (!json.is_object()) return std::unexpected("not a JSON object; write one on each line");
  const auto object = json.find("antithesis_assert");
  if (object == json.end()) return std::nullopt;
  return assertion_in(*object);
}

}  // namespace piccolo::programs
