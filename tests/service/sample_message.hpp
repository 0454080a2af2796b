#pragma once

// A message with each kind of field.

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace piccolo::service_test {

struct Tree {
  std::vector<Tree> children;
  auto fields() { return std::tie(children); }
  bool operator==(const Tree&) const = default;
};

struct Sample {
  static constexpr std::string_view name = "Sample";
  using Reply = Sample;
  enum class Colour : std::uint8_t { red, blue };

  std::int64_t number = 0;
  std::string text;
  std::vector<bool> flags;
  std::map<std::string, std::optional<std::optional<std::int8_t>>> table;
  std::set<std::uint64_t> members;
  std::variant<std::monostate, char, Tree> choice;
  std::array<Colour, 2> colours{};
  std::chrono::milliseconds time{0};
  std::vector<std::byte> bytes;
  float real = 0;

  auto fields() {
    return std::tie(number, text, flags, table, members, choice, colours, time, bytes, real);
  }
  bool operator==(const Sample&) const = default;
};

}  // namespace piccolo::service_test
