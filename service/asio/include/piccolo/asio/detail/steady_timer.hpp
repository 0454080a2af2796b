#pragma once

#include <chrono>

#include "piccolo/asio/detail/handlers.hpp"

namespace piccolo::bridge {

// Deprecated: in a node, `steady_clock` itself gives the time of the `Env`.
struct Clock : std::chrono::steady_clock {};

}  // namespace piccolo::bridge
