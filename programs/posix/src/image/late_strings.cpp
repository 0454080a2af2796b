#include "image/late_strings.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <span>
#include <string_view>

#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t room_for_value = 64;

// Where the value begins; 0 for another variable, and for a value without room.
std::size_t begin_of_late_value(std::string_view variable) noexcept {
  constexpr std::array<std::string_view, 3> names{
      "PICCOLO_HOST=", "PICCOLO_INDEX=", "PICCOLO_SEED="};
  for (const std::string_view name : names) {
    if (variable.starts_with(name) && variable.size() <= name.size() + room_for_value)
      return name.size();
  }
  return 0;
}

}  // namespace

std::vector<std::string> without_late_values(std::vector<std::string> environment) {
  for (std::string& each : environment) {
    if (const std::size_t value = begin_of_late_value(each); value != 0)
      each.erase(value).append(room_for_value, '\0');
  }
  return environment;
}

std::vector<std::string> without_late_arguments(std::vector<std::string> arguments) {
  for (std::string& each : arguments | std::views::drop(1)) std::ranges::fill(each, '\0');
  return arguments;
}

void write_late_strings(std::uint64_t address, const StartInfo& program) noexcept {
  // This fails only if an audit library has unmapped the stack.
  const auto write = [&address](const std::string& text) {
    static_cast<void>(copy_to_program(address, std::as_bytes(std::span(text))));
  };
  for (const std::string& each : program.arguments) {
    write(each);
    address += each.size() + 1;
  }
  for (const std::string& each : program.environment) {
    const std::size_t value = begin_of_late_value(each);
    if (value != 0) write(each);
    address += (value == 0 ? each.size() : value + room_for_value) + 1;
  }
}

}  // namespace piccolo::posix
