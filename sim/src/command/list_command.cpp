// list: prints all worlds and their parameters.

#include <fmt/format.h>

#include "command/command_line.hpp"
#include "command/commands.hpp"

namespace piccolo::sim {
namespace {

std::string tell(const WorldDescription& world) {
  std::string text = fmt::format("{}\n  {}\n  faults for up to {}: {}\n", world.name, world.about,
                                 format_duration(world.duration), world.faults.to_string());
  for (const Parameter& each : world.parameters) {
    text += fmt::format("  --{} {}: {}\n", each.name, each.drawn.empty() ? value_text(each) : "N",
                        each.about);
  }
  return text;
}

}  // namespace

void add_list_command(args::Command& app, int& exit_code, const Application& program) {
  args::Command* const command = app.add_subcommand("list", "List the worlds and their parameters");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([&program, &exit_code] {
    for (const WorldDescription& world : program.worlds) print(tell(world));
    exit_code = exit_passed;
  });
}

}  // namespace piccolo::sim
