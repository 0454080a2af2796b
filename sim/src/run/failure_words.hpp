#pragma once

// The words of a failure's message that may stand for a piece of data, so that the failure can get
// a path without naming a value.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::sim {

enum class WordKind : std::uint8_t {
  identifier,  // `order-17`, `857147873`
  number,      // `4711`, which can also be a count or a port
  plain,       // `banana`
  routine,     // `error`, `200`, `1.5s`, `10.0.0.1`
};

WordKind kind_of_word(std::string_view word);

// A few words that are neither routine nor the name of a host or process; identifiers first. Other
// kinds need `takes_all_kinds`, and come from the first line, or from its quotes if it has any.
std::vector<std::string> failure_words(std::string_view message, const World& world,
                                       bool takes_all_kinds);

}  // namespace piccolo::sim
