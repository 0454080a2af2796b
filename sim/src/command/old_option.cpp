#include "piccolo/sim/detail/old_option.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>

namespace piccolo::sim {

void add_old_option(CLI::App& command, const std::string& old_name, const std::string& name) {
  CLI::Option* const option = command.get_option(name);
  const auto pass_on = [option, old_name, name](const std::string& value) {
    if (option->count() > 0) {
      throw CLI::ValidationError(
          fmt::format("{0} is the old name of {1}; give only {1}", old_name, name));
    }
    option->add_result(value);
    option->run_callback();
  };
  command.add_option_function<std::string>(old_name, pass_on)
      ->type_name(option->get_type_name())
      ->group("");
}

}  // namespace piccolo::sim
