#pragma once

// The types of values in piccolo.toml that describe containers and their start order. They work as
// those of key_values.hpp.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "key_values.hpp"

namespace piccolo::programs {

using Mounts = std::vector<sim::ProgramSection::Mount>;

struct ImageValue {
  static constexpr std::string_view valid = "a reference, or a path that begins with ./ or /";
  static void read(const KeyInput& input, sim::ShellCommand& image);
  static std::string text(const sim::ShellCommand& image) { return CommandValue::text(image); }
};

struct WordsValue {
  static constexpr std::string_view valid = "a list of strings";
  static void read(const KeyInput& input, std::optional<std::vector<std::string>>& words);
  static std::string text(const std::optional<std::vector<std::string>>& words);
};

struct NamesValue {
  static constexpr std::string_view valid = "a list of names";
  static void read(const KeyInput& input, std::vector<std::string>& names);
  static std::string text(const std::vector<std::string>& names);
};

struct TextValue {
  static constexpr std::string_view valid = "a string";
  static void read(const KeyInput& input, std::string& text) { HostValue::read(input, text); }
  static std::string text(const std::string& text) { return HostValue::text(text); }
};

struct AddressValue {
  static constexpr std::string_view valid = "an IPv4 address";
  static void read(const KeyInput& input, std::string& address);
  static std::string text(const std::string& address) { return HostValue::text(address); }
};

struct SignalValue {
  static constexpr std::string_view valid = "the name of a signal";
  static void read(const KeyInput& input, std::string& signal);
  static std::string text(const std::string& signal) { return HostValue::text(signal); }
};

struct WrongAnswerValue {
  static constexpr std::string_view valid = "warn, fail or allow";
  static void read(const KeyInput& input, sim::ProgramSection::WrongAnswer& meaning);
  static std::string text(sim::ProgramSection::WrongAnswer meaning);
};

struct RestartValue {
  static constexpr std::string_view valid = "always, on-failure or no";
  static void read(const KeyInput& input, sim::ProgramSection::Restart& restart);
  static std::string text(sim::ProgramSection::Restart restart);
};

struct DependenciesValue {
  static constexpr std::string_view valid = "a list of nodes, or a table";
  static void read(const KeyInput& input, std::vector<sim::ProgramSection::Dependency>& all);
  static std::string text(const std::vector<sim::ProgramSection::Dependency>& all);
};

// Each of these three adds and writes the mounts of its kinds.
struct VolumesValue {
  static constexpr std::string_view valid = "a list of [SOURCE:]TARGET[:ro]";
  static void read(const KeyInput& input, Mounts& mounts);
  static std::string text(const Mounts& mounts);
};

struct TmpfsValue {
  static constexpr std::string_view valid = "a list of absolute paths";
  static void read(const KeyInput& input, Mounts& mounts);
  static std::string text(const Mounts& mounts);
};

struct FilesValue {
  static constexpr std::string_view valid = "a table of absolute paths and contents";
  static void read(const KeyInput& input, Mounts& mounts);
  static std::string text(const Mounts& mounts);
};

// Of "SIGINT", "INT", "SIGRTMIN+3" or "2", in any case.
std::optional<int> signal_number(std::string_view name);
// Whether an `image`, or the source of a volume, is a path and not a name.
bool is_written_as_path(std::string_view text) noexcept;

}  // namespace piccolo::programs
