#pragma once

#include <string>

namespace CLI {
class App;
}

namespace piccolo::sim {

// Keeps `old_name` ("--folder") working for the option `name`, which `command` must already have,
// and which takes one value. The help does not list it. Giving both is a usage error.
void add_old_option(CLI::App& command, const std::string& old_name, const std::string& name);

}  // namespace piccolo::sim
