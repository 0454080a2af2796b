#pragma once

// The types of values in piccolo.toml. Each one reads a value, or reports its problem, and returns
// the TOML text of a value.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

// A value, and the name of its file.
struct KeyInput {
  const ConfigValue& value;
  std::string_view source_name;
};

struct CommandValue {
  static constexpr std::string_view valid = "a command";
  static void read(const KeyInput& input, sim::ShellCommand& command);
  static std::string text(const sim::ShellCommand& command);
};

struct CommandsValue {
  static constexpr std::string_view valid = "a list of commands";
  static void read(const KeyInput& input, std::vector<sim::ShellCommand>& commands);
  static std::string text(const std::vector<sim::ShellCommand>& commands);
};

// The world checks the checks, because only it knows their keywords.
struct LogChecksValue {
  using Checks = std::vector<sim::ProgramSection::LogCheck>;
  static constexpr std::string_view valid = "a table of regular expressions and their checks";
  static void read(const KeyInput& input, Checks& checks);
  static std::string text(const Checks& checks);
};

struct PatternValue {
  static constexpr std::string_view valid = "a regular expression";
  static void read(const KeyInput& input, std::optional<Pattern>& pattern);
  static std::string text(const std::optional<Pattern>& pattern);
};

struct PatternsValue {
  using Patterns = std::optional<std::vector<Pattern>>;
  static constexpr std::string_view valid = "a list of regular expressions";
  static void read(const KeyInput& input, Patterns& patterns);
  static std::string text(const Patterns& patterns);
};

struct FlagValue {
  static constexpr std::string_view valid = "true or false";
  static void read(const KeyInput& input, bool& flag) { input.value.boolean(flag); }
  static std::string text(bool flag) { return flag ? "true" : "false"; }
};

struct DirectoryValue {
  static constexpr std::string_view valid = "a path relative to the file";
  static void read(const KeyInput& input, std::string& path) { input.value.path(path); }
  static std::string text(const std::string& path);
};

struct SearchPathValue {
  static constexpr std::string_view valid = "directories, separated by `:`";
  static void read(const KeyInput& input, std::string& path) { input.value.path(path); }
  static std::string text(const std::string& path);
};

struct HostValue {
  static constexpr std::string_view valid = "the name of a node or a host";
  static void read(const KeyInput& input, std::string& name);
  static std::string text(const std::string& name);
};

struct TimeoutValue {
  static constexpr std::string_view valid = "a time up to 24h";
  static void read(const KeyInput& input, std::optional<Duration>& timeout);
  static std::string text(const std::optional<Duration>& timeout);
};

struct HostCountValue {
  static constexpr std::string_view valid = "1 to 64";
  static void read(const KeyInput& input, std::uint32_t& count);
  static std::string text(std::uint32_t count) { return std::to_string(count); }
};

struct LostHostsValue {
  static constexpr std::string_view valid = "0 to 64";
  static void read(const KeyInput& input, std::uint32_t& count);
  static std::string text(std::uint32_t count) { return std::to_string(count); }
};

struct SizeValue {
  static constexpr std::string_view valid = "a size from 1MB to 1024GiB";
  static void read(const KeyInput& input, std::optional<std::uint64_t>& bytes);
  static std::string text(const std::optional<std::uint64_t>& bytes);
};

struct ProcessCountValue {
  static constexpr std::string_view valid = "1 to 30000";
  static void read(const KeyInput& input, std::optional<std::uint32_t>& count);
  static std::string text(const std::optional<std::uint32_t>& count);
};

struct IsolationValue {
  static constexpr std::string_view valid =
      "read-committed, snapshot, serializable or strict-serializable";
  static void read(const KeyInput& input, std::string& isolation);
  static std::string text(const std::string& isolation);
};

struct EnvironmentValue {
  static constexpr std::string_view valid = "a table";
  static void read(const KeyInput& input, std::vector<std::string>& variables);
  static std::string text(const std::vector<std::string>& variables);
};

}  // namespace piccolo::programs
