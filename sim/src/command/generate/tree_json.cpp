#include "command/generate/tree_json.hpp"

#include <nlohmann/json.hpp>

namespace piccolo::sim {
namespace {

nlohmann::ordered_json json_of_options(const std::vector<OptionSpec>& options) {
  auto list = nlohmann::ordered_json::array();
  for (const OptionSpec& each : options) {
    list.push_back({{"names", each.names},
                    {"value", each.value},
                    {"default", each.default_value},
                    {"description", each.about}});
  }
  return list;
}

}  // namespace

std::string tree_json(const Application& program, const std::vector<CommandSpec>& tree) {
  auto commands = nlohmann::ordered_json::array();
  for (const CommandSpec& each : tree) {
    commands.push_back({{"command", program.name + each.path},
                        {"description", each.about},
                        {"examples", each.examples},
                        {"arguments", json_of_options(each.positionals)},
                        {"options", json_of_options(each.options)}});
  }
  return commands.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace piccolo::sim
