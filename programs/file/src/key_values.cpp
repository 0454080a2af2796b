#include "key_values.hpp"

#include <fmt/ranges.h>

#include <ranges>
#include <utility>

#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/quantities.hpp"
#include "piccolo/sim/isolation.hpp"
#include "program_names.hpp"
#include "scenario/keys.hpp"
#include "scenario/toml_writer.hpp"

namespace piccolo::programs {
namespace {

// Nothing if the entry has another type than a string, an integer or a boolean.
std::optional<std::string> assignment_of(const TomlValue& entry, bool has_key) {
  using Type = TomlValue::Type;
  const std::string prefix = has_key ? entry.key + "=" : "";
  if (entry.type == Type::string) return prefix + entry.text;
  if (entry.type == Type::integer) return prefix + std::to_string(entry.integer);
  if (entry.type == Type::boolean) return prefix + (entry.boolean ? "true" : "false");
  return std::nullopt;
}

// Services also have names such as `discovery.type`, which a shell cannot assign.
bool is_variable(std::string_view text) {
  const std::size_t equals = text.find('=');
  return equals != 0 && equals != std::string_view::npos && !text.substr(0, equals).contains(' ') &&
         !has_control_characters(text.substr(0, equals));
}

}  // namespace

void CommandValue::read(const KeyInput& input, sim::ShellCommand& command) {
  const ConfigValue& value = input.value;
  const std::string* const text = value.string("a command in quotes");
  if (text == nullptr) return;
  if (text->contains('\0')) return value.report("the command contains a NUL; remove it");
  if (text->find_first_not_of(" \t\n") == std::string::npos) {
    return value.report(
        fmt::format("`{}` is empty; name a program, {}", value.key(), value.for_example()));
  }
  command = {*text, place(input.source_name, value.value().at)};
}

std::string CommandValue::text(const sim::ShellCommand& command) {
  return sim::toml_string(command.text);
}

void CommandsValue::read(const KeyInput& input, std::vector<sim::ShellCommand>& commands) {
  constexpr std::size_t commands_max = 32;
  const ConfigValue& value = input.value;
  if (value.value().type != TomlValue::Type::list) return value.wrong_type("a list");
  if (value.value().items.size() > commands_max) {
    return value.report(fmt::format("`{}` can have {} commands; let one script choose among more",
                                    value.key(), commands_max));
  }
  for (const TomlValue& entry : value.value().items) {
    CommandValue::read({ConfigValue(entry, value.key(), R"(["nginx -s reload"])", value.problems()),
                        input.source_name},
                       commands.emplace_back());
  }
}

std::string CommandsValue::text(const std::vector<sim::ShellCommand>& commands) {
  return fmt::format("[{}]",
                     fmt::join(commands | std::views::transform(&CommandValue::text), ", "));
}

void LogChecksValue::read(const KeyInput& input, Checks& checks) {
  const ConfigValue& value = input.value;
  if (!value.value().is_section()) return value.wrong_type("a table");
  for (const TomlValue& entry : value.value().items) {
    auto pattern = Pattern::parse(entry.key);
    if (!pattern) {
      value.problems().report(entry.key_at, pattern.error());
    } else if (entry.type != TomlValue::Type::string) {
      value.problems().report(
          entry.key_at,
          fmt::format("write both the pattern and its check in quotes, {}", value.for_example()));
    } else {
      checks.push_back({std::move(*pattern), entry.text, place(input.source_name, entry.at)});
    }
  }
}

std::string LogChecksValue::text(const Checks& checks) {
  const auto entry = [](const sim::ProgramSection::LogCheck& each) {
    return sim::toml_string(each.pattern.text()) + " = " + sim::toml_string(each.check);
  };
  return fmt::format("{{ {} }}", fmt::join(checks | std::views::transform(entry), ", "));
}

void PatternValue::read(const KeyInput& input, std::optional<Pattern>& pattern) {
  const std::string* const text = input.value.string("a regular expression in quotes");
  if (text == nullptr) return;
  auto parsed = Pattern::parse(*text);
  if (!parsed) return input.value.report(parsed.error());
  pattern = std::move(*parsed);
}

std::string PatternValue::text(const std::optional<Pattern>& pattern) {
  return pattern ? sim::toml_string(pattern->text()) : "";
}

void PatternsValue::read(const KeyInput& input, Patterns& patterns) {
  const ConfigValue& value = input.value;
  if (value.value().type != TomlValue::Type::list) return value.wrong_type("a list");
  std::vector<Pattern>& all = patterns.emplace();
  for (const TomlValue& entry : value.value().items) {
    const ConfigValue item(entry, value.key(), "['timed out']", value.problems());
    std::optional<Pattern> pattern;
    PatternValue::read({item, input.source_name}, pattern);
    if (!pattern) continue;
    if (pattern->text().contains('\b'))
      item.report("in double quotes, `\\b` is a backspace; put this pattern in single quotes");
    if (pattern->is_in("") && pattern->is_in("x"))
      item.report(
          fmt::format("`{}` matches every message, and would hide all bugs; name an error, {}",
                      printable(pattern->text()), item.for_example()));
    all.push_back(std::move(*pattern));
  }
}

std::string PatternsValue::text(const Patterns& patterns) {
  if (!patterns) return {};
  return fmt::format("[{}]",
                     fmt::join(*patterns | std::views::transform(&PatternValue::text), ", "));
}

std::string DirectoryValue::text(const std::string& path) {
  return sim::toml_string(path.empty() ? "." : path);
}

std::string SearchPathValue::text(const std::string& path) {
  return path.empty() ? "" : sim::toml_string(path);
}

void HostValue::read(const KeyInput& input, std::string& name) {
  if (const std::string* const text = sim::plain_text(input.value)) name = *text;
}

std::string HostValue::text(const std::string& name) { return sim::toml_string(name); }

void TimeoutValue::read(const KeyInput& input, std::optional<Duration>& timeout) {
  input.value.duration(timeout.emplace(0), Duration(1), std::chrono::hours(24),
                       "more than 0s, up to 24h");
}

std::string TimeoutValue::text(const std::optional<Duration>& timeout) {
  return timeout ? sim::toml_string(*timeout) : "";
}

void HostCountValue::read(const KeyInput& input, std::uint32_t& count) {
  input.value.integer(count, 1, program_hosts_max);
}

void LostHostsValue::read(const KeyInput& input, std::uint32_t& count) {
  input.value.integer(count, 0, program_hosts_max);
}

void SizeValue::read(const KeyInput& input, std::optional<std::uint64_t>& bytes) {
  constexpr std::uint64_t smallest = 1'000'000;
  constexpr std::uint64_t largest = std::uint64_t{1} << 40U;
  const ConfigValue& value = input.value;
  const std::string* const text = value.string("a size in quotes");
  if (text == nullptr) return;
  bytes = parse_size(*text);
  if (bytes >= smallest && bytes <= largest) return;
  value.report(fmt::format("`{}` cannot be `{}`; write {}, {}", value.key(), printable(*text),
                           valid, value.for_example()));
}

std::string SizeValue::text(const std::optional<std::uint64_t>& bytes) {
  return bytes ? sim::toml_string(format_size(*bytes)) : "";
}

void ProcessCountValue::read(const KeyInput& input, std::optional<std::uint32_t>& count) {
  input.value.integer(count.emplace(1), 1, 30'000);
}

std::string ProcessCountValue::text(const std::optional<std::uint32_t>& count) {
  return count ? std::to_string(*count) : "";
}

void IsolationValue::read(const KeyInput& input, std::string& isolation) {
  const std::string* const text = input.value.string("an isolation level in quotes");
  if (text == nullptr) return;
  const auto found = find_name(*text, sim::isolation_names);
  if (!found) {
    return input.value.report(
        fmt::format("`{}` is not an isolation level; {}", printable(*text), found.error()));
  }
  isolation = *text;
}

std::string IsolationValue::text(const std::string& isolation) {
  return sim::toml_string(isolation);
}

void EnvironmentValue::read(const KeyInput& input, std::vector<std::string>& variables) {
  const ConfigValue& value = input.value;
  const TomlValue& all = value.value();
  if (!all.is_section() && all.type != TomlValue::Type::list) return value.wrong_type("a table");
  for (const TomlValue& entry : all.items) {
    const auto text = assignment_of(entry, all.is_section());
    if (text && is_variable(*text) && !entry.key.contains('=') && !text->contains('\0')) {
      variables.push_back(*text);
      continue;
    }
    value.problems().report(
        entry.at, fmt::format("not a variable; use a name of letters, digits and `_`, and a value "
                              "in quotes, {}",
                              value.for_example()));
  }
}

std::string EnvironmentValue::text(const std::vector<std::string>& variables) {
  std::string list;
  for (const std::string& each : variables)
    list += (list.empty() ? "" : ", ") + sim::toml_string(each);
  return "[" + list + "]";
}

}  // namespace piccolo::programs
