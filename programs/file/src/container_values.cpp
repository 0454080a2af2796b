#include "container_values.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstring>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/endpoint.hpp"
#include "program_names.hpp"
#include "scenario/keys.hpp"
#include "scenario/toml_writer.hpp"

namespace piccolo::programs {
namespace {

using Mount = sim::ProgramSection::Mount;

constexpr std::array<std::string_view, 3> restart_names{"always", "on-failure", "no"};

// Calls `take` for each entry of a list of strings. It returns false for one that is not `valid`.
template <class Take>
void read_strings(const ConfigValue& value, std::string_view valid, const Take& take) {
  if (value.value().type != TomlValue::Type::list) return value.wrong_type("a list");
  for (const TomlValue& entry : value.value().items) {
    if (entry.type == TomlValue::Type::string && !entry.text.contains('\0') && take(entry.text))
      continue;
    value.problems().report(
        entry.at, fmt::format("`{}` must be {}, {}", value.key(), valid, value.for_example()));
  }
}

std::string toml_list(const std::vector<std::string>& texts) {
  const auto quoted = [](const std::string& each) { return sim::toml_string(each); };
  return fmt::format("[{}]", fmt::join(texts | std::views::transform(quoted), ", "));
}

std::optional<Mount> parse_volume(std::string_view text) {
  Mount mount{.read_only = text.ends_with(":ro")};
  if (mount.read_only || text.ends_with(":rw")) text.remove_suffix(3);
  if (const std::size_t colon = text.rfind(":/"); colon != std::string_view::npos) {
    mount.source = text.substr(0, colon);
    text.remove_prefix(colon + 1);
  }
  mount.target = text;
  if (is_written_as_path(mount.source)) mount.kind = Mount::Kind::bind;
  const bool has_bad_name = mount.kind == Mount::Kind::volume && mount.source.contains('/');
  if (has_bad_name || !text.starts_with('/')) return std::nullopt;
  return mount;
}

}  // namespace

bool is_written_as_path(std::string_view text) noexcept {
  return text.starts_with('/') || text.starts_with("./") || text.starts_with("../") ||
         text == "." || text == "..";
}

std::optional<int> signal_number(std::string_view name) {
  constexpr int first_real_time = 34;  // as glibc and Docker count
  constexpr int last = 64;
  std::string word;
  for (const char each : name)
    word += static_cast<char>(std::toupper(static_cast<unsigned char>(each)));
  if (word.starts_with("SIG")) word.erase(0, 3);
  for (int number = 1; number < first_real_time; ++number) {
    const char* const known = ::sigabbrev_np(number);
    if (known != nullptr && word == known) return number;
  }
  if (word == "RTMIN") return first_real_time;
  const bool is_real_time = word.starts_with("RTMIN+");
  if (is_real_time) word.erase(0, std::strlen("RTMIN+"));
  std::uint8_t written = 0;
  const char* const end = word.data() + word.size();
  const auto parsed = std::from_chars(word.data(), end, written);
  const int number = written + (is_real_time ? first_real_time : 0);
  if (parsed.ec != std::errc() || parsed.ptr != end || number < 1 || number > last)
    return std::nullopt;
  return number;
}

void ImageValue::read(const KeyInput& input, sim::ShellCommand& image) {
  std::string text;
  HostValue::read(input, text);
  image = {text, place(input.source_name, input.value.value().at)};
}

void WordsValue::read(const KeyInput& input, std::optional<std::vector<std::string>>& words) {
  words.emplace();
  read_strings(input.value, valid, [&words](const std::string& each) {
    words->push_back(each);
    return true;
  });
}

std::string WordsValue::text(const std::optional<std::vector<std::string>>& words) {
  return words ? toml_list(*words) : "";
}

void NamesValue::read(const KeyInput& input, std::vector<std::string>& names) {
  read_strings(input.value, valid, [&names](const std::string& each) {
    names.push_back(each);
    return is_program_name(each);
  });
}

std::string NamesValue::text(const std::vector<std::string>& names) { return toml_list(names); }

void AddressValue::read(const KeyInput& input, std::string& address) {
  HostValue::read(input, address);
  const auto parsed = Address::parse(address);
  if (parsed && !address.contains(':')) return;
  input.value.report(fmt::format("`{}` is not an IPv4 address; write one, {}", printable(address),
                                 input.value.for_example()));
}

void SignalValue::read(const KeyInput& input, std::string& signal) {
  HostValue::read(input, signal);
  if (signal_number(signal)) return;
  input.value.report(fmt::format("`{}` is not a signal; name one, {}", printable(signal),
                                 input.value.for_example()));
}

constexpr std::array<std::string_view, 3> wrong_answer_names{"warn", "fail", "allow"};

void WrongAnswerValue::read(const KeyInput& input, sim::ProgramSection::WrongAnswer& meaning) {
  if (const auto index = sim::one_of(input.value, wrong_answer_names))
    meaning = static_cast<sim::ProgramSection::WrongAnswer>(*index);
}

std::string WrongAnswerValue::text(sim::ProgramSection::WrongAnswer meaning) {
  return sim::toml_string(wrong_answer_names.at(static_cast<std::size_t>(meaning)));
}

void RestartValue::read(const KeyInput& input, sim::ProgramSection::Restart& restart) {
  if (const auto index = sim::one_of(input.value, restart_names))
    restart = static_cast<sim::ProgramSection::Restart>(*index);
}

std::string RestartValue::text(sim::ProgramSection::Restart restart) {
  return sim::toml_string(restart_names.at(static_cast<std::size_t>(restart)));
}

void DependenciesValue::read(const KeyInput& input,
                             std::vector<sim::ProgramSection::Dependency>& all) {
  constexpr std::array<std::string_view, 2> conditions{"started", "ready"};
  const ConfigValue& value = input.value;
  if (!value.value().is_section()) {
    return read_strings(value, "a list of nodes", [&all](const std::string& each) {
      all.push_back({each});
      return true;
    });
  }
  for (const TomlValue& entry : value.value().items) {
    const ConfigValue condition(entry, entry.key, R"("started")", value.problems());
    all.push_back({entry.key, sim::one_of(condition, conditions) == 1});
  }
}

std::string DependenciesValue::text(const std::vector<sim::ProgramSection::Dependency>& all) {
  std::vector<std::string> names;
  std::vector<std::string> entries;
  for (const auto& each : all) {
    if (each.waits_for_ready) names.push_back(each.node);
    entries.push_back(fmt::format(R"({} = "{}")", sim::toml_key(each.node),
                                  each.waits_for_ready ? "ready" : "started"));
  }
  if (names.size() == all.size()) return toml_list(names);
  return fmt::format("{{ {} }}", fmt::join(entries, ", "));
}

void VolumesValue::read(const KeyInput& input, Mounts& mounts) {
  read_strings(input.value, "a list of `/TARGET`, `NAME:/TARGET` or `./PATH:/TARGET`",
               [&mounts](const std::string& each) {
                 std::optional<Mount> mount = parse_volume(each);
                 if (mount) mounts.push_back(std::move(*mount));
                 return mount.has_value();
               });
}

std::string VolumesValue::text(const Mounts& mounts) {
  std::vector<std::string> texts;
  for (const Mount& each : mounts) {
    if (each.kind != Mount::Kind::volume && each.kind != Mount::Kind::bind) continue;
    texts.push_back((each.source.empty() ? "" : each.source + ":") + each.target +
                    (each.read_only ? ":ro" : ""));
  }
  return toml_list(texts);
}

void TmpfsValue::read(const KeyInput& input, Mounts& mounts) {
  read_strings(input.value, valid, [&mounts](const std::string& each) {
    mounts.push_back({.kind = Mount::Kind::tmpfs, .target = each});
    return each.starts_with('/');
  });
}

std::string TmpfsValue::text(const Mounts& mounts) {
  std::vector<std::string> targets;
  for (const Mount& each : mounts) {
    if (each.kind == Mount::Kind::tmpfs) targets.push_back(each.target);
  }
  return toml_list(targets);
}

void FilesValue::read(const KeyInput& input, Mounts& mounts) {
  const ConfigValue& value = input.value;
  if (!value.value().is_section()) return value.wrong_type("a table");
  for (const TomlValue& entry : value.value().items) {
    mounts.push_back({Mount::Kind::file, entry.text, entry.key, true});
    if (entry.type == TomlValue::Type::string && entry.key.starts_with('/') &&
        !entry.key.contains('\0'))
      continue;
    value.problems().report(entry.key_at,
                            fmt::format("`files` must be {}, {}", valid, value.for_example()));
  }
}

std::string FilesValue::text(const Mounts& mounts) {
  std::vector<std::string> entries;
  for (const Mount& each : mounts) {
    if (each.kind == Mount::Kind::file)
      entries.push_back(sim::toml_string(each.target) + " = " + sim::toml_string(each.source));
  }
  return fmt::format("{{ {} }}", fmt::join(entries, ", "));
}

}  // namespace piccolo::programs
