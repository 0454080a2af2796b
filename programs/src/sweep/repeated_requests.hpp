#pragma once

// Finds the requests of a pass that do not follow from its cases: handshakes, which come again
// after each reconnect, and polls, which come with the time.

#include <cstdint>
#include <set>
#include <span>

#include "request_marks.hpp"

namespace piccolo::programs {

// These return shapes.
std::set<std::uint64_t> find_handshakes(std::span<const SuiteRequest> pass);
std::set<std::uint64_t> find_polls(std::span<const SuiteRequest> pass, std::size_t cases);

}  // namespace piccolo::programs
