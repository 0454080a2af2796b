#pragma once

// What most test sources include. It is compiled once for all test programs; each source still
// names the headers that it uses.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>
#include <ranges>
#include <thread>

#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/world.hpp"
#include "property.hpp"
