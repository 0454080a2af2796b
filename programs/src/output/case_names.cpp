#include "case_names.hpp"

#include <algorithm>
#include <functional>
#include <vector>

#include "message_lines.hpp"
#include "secrets/secret_texts.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::programs {
namespace {

bool is_in_identifier(char c) noexcept { return sim::traffic::is_alphanumeric(c) || c == '_'; }

// A case can be called `timeout`, and that word must still count in its message.
bool is_plain_word(std::string_view name) {
  return std::ranges::all_of(name.substr(std::min<std::size_t>(name.size(), 1)),
                             [](char c) { return c >= 'a' && c <= 'z'; });
}

// The longest first. The parts of a class's name, such as `redis` in `redis.tests.PoolTest`, also
// occur in the names of exceptions, so only those that speak of a test count.
std::vector<std::string_view> names_of_case(const FailedCase& failed) {
  const std::string_view name = failed.name;
  std::vector<std::string_view> names{name, name.substr(0, name.find_first_of("[("))};
  for (const std::string_view whole : {name, std::string_view(failed.class_name)}) {
    for (const std::string_view part : sim::fields_between(whole, " ./:$\\#[]()")) {
      const std::string lower = sim::traffic::lower_case(part);
      if (lower.contains("test") || lower.contains("spec")) names.push_back(part);
    }
  }
  names.emplace_back(failed.class_name);
  std::erase_if(names, is_plain_word);
  std::ranges::sort(names, std::greater(), &std::string_view::size);
  return names;
}

// The length of the name with which `rest` begins, or 0. `before` is the text that precedes it.
std::size_t name_length(std::string_view before, std::string_view rest, std::string_view own,
                        const std::vector<std::string_view>& names) {
  if (before.ends_with("thread '") || before.ends_with("thread \""))
    return std::min(rest.find(before.back()), rest.size());
  if (before.ends_with("--- FAIL: ")) return std::min(rest.find(' '), rest.size());
  if (!before.empty() && is_in_identifier(before.back())) return 0;
  const auto is_here = [rest](std::string_view name) {
    return rest.starts_with(name) &&
           (rest.size() == name.size() || !is_in_identifier(rest[name.size()]));
  };
  if (const std::size_t length = source_place_length(rest); length > 0) return length;
  if ((before.ends_with("::") || before.ends_with('#')) && is_here(own)) return own.size();
  const auto found = std::ranges::find_if(names, is_here);
  return found == names.end() ? 0 : found->size();
}

}  // namespace

std::string without_names(const FailedCase& failed) {
  const std::vector<std::string_view> names = names_of_case(failed);
  const std::string_view message = failed.message;
  std::string text;
  for (std::size_t at = 0; at < message.size();) {
    const std::size_t length =
        name_length(message.substr(0, at), message.substr(at), failed.name, names);
    text += length == 0 ? message[at] : '*';
    at += std::max<std::size_t>(length, 1);
  }
  return text;
}

}  // namespace piccolo::programs
