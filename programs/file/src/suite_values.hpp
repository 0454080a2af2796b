#pragma once

// The values of the keys that describe a test suite: `results` and `localhost`.

#include <string>
#include <string_view>
#include <vector>

#include "key_values.hpp"

namespace piccolo::programs {

// One path or a list. It sets both `results` and `more_results`.
struct ResultsValue {
  static constexpr std::string_view valid = "a path, or a list of paths, with wildcards";
  static void read(const KeyInput& input, sim::ProgramSection& client);
  static std::string text(const sim::ProgramSection& client);
};

struct LocalhostValue {
  using Ports = std::vector<sim::ProgramSection::ForwardedPort>;
  static constexpr std::string_view valid = "a table of ports and their HOST:PORT";
  static void read(const KeyInput& input, Ports& ports);
  static std::string text(const Ports& ports);
};

// All entries of the key `results`.
std::vector<std::string> result_patterns(const sim::ProgramSection& client);

// The hosts of nodes that this name stands for: that of a host, a node or an alias.
std::vector<std::string> node_hosts_called(const sim::Programs& programs, const std::string& name);

}  // namespace piccolo::programs
