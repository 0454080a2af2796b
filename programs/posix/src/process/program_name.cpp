#include "process/program_name.hpp"

#include <algorithm>
#include <array>

namespace piccolo::posix {
namespace {

std::string_view without_directory(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

bool is_interpreter(std::string_view path) {
  constexpr std::array<std::string_view, 13> interpreters{
      "bash", "dash",   "lua",  "luajit", "node",  "nodejs", "perl",
      "php",  "python", "ruby", "sh",     "tclsh", "zsh"};
  const std::string_view name = without_directory(path);
  const std::string_view without_version = name.substr(0, name.find_last_not_of("0123456789.") + 1);
  return std::ranges::find(interpreters, without_version) != interpreters.end();
}

// Messages have several lines, and no name may add one.
std::string with_escaped_breaks(std::string_view name) {
  std::string text;
  for (const char each : name) text += each == '\n' ? "\\n" : std::string(1, each);
  return text;
}

}  // namespace

std::string_view script_of(const StartInfo& program) {
  if (!is_interpreter(program.path)) return {};
  for (std::size_t index = 1; index < program.arguments.size(); ++index) {
    if (!program.arguments[index].starts_with('-')) return program.arguments[index];
  }
  return {};
}

std::string program_name(const StartInfo& program) {
  constexpr std::size_t code_max = 60;
  std::string name = with_escaped_breaks(without_directory(program.path));
  const std::string_view script = script_of(program);
  if (script.empty()) return name;
  const bool is_code = script.find_first_of(" \n;(") != std::string_view::npos;  // as after `-c`
  name += ' ';
  name +=
      is_code ? script.substr(0, std::min(script.find('\n'), code_max)) : without_directory(script);
  return name;
}

}  // namespace piccolo::posix
