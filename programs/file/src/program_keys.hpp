#pragma once

// The table of the keys of piccolo.toml. A row reads, writes and describes its key.

#include <span>
#include <string>
#include <string_view>

#include "key_values.hpp"
#include "piccolo/sim/programs.hpp"

namespace piccolo::programs {

template <class Owner>
struct ProgramKey {
  std::string_view name;
  std::string_view example;  // a valid value, as written in a file
  // For help, as in `sim::ScenarioKey`:
  std::string_view valid;
  std::string_view by_default;
  std::string_view about;
  void (*read)(const KeyInput& input, Owner& into);
  std::string (*text)(const Owner& of);  // in TOML; empty if it has no value
};

std::span<const ProgramKey<sim::Programs>> top_level_keys();
std::span<const ProgramKey<sim::ProgramSection>> node_keys();
std::span<const ProgramKey<sim::ProgramSection>> client_keys();

}  // namespace piccolo::programs
