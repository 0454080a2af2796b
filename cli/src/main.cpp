#include <cstdio>
#include <string>

#include "example/example_command.hpp"
#include "help/help.hpp"
#include "help/ignored_file.hpp"
#include "node/node_command.hpp"
#include "piccolo/node/world/cluster.hpp"
#include "piccolo/sim/run.hpp"
#include "run/run_command.hpp"
#include "store_commands.hpp"

int main(int argc, char** argv) {
  piccolo::sim::Application program;
  program.name = "piccolo";
  program.about = piccolo::cli::program_description;
  program.version = PICCOLO_VERSION;
  program.worlds = {piccolo::sim::cluster_world(), piccolo::cli::world_of_store()};
  const std::string called = argc > 0 ? argv[0] : program.name;
  program.commands.emplace_back([argc, argv, called](CLI::App& parser, int& exit_code) {
    piccolo::args::Command& app = piccolo::args::Command::of(parser);
    piccolo::cli::add_run_command(app, {argv, argv + argc});
    piccolo::cli::add_example_command(app, exit_code);
    piccolo::cli::add_node_command(app, exit_code);
    piccolo::cli::add_store_commands(app, exit_code, called);
    piccolo::cli::add_help(app);
  });
  const auto notice = piccolo::cli::ignored_file_notice({argv, argv + argc});
  static_cast<void>(std::fputs(notice.before.c_str(), stderr));
  const int code = piccolo::sim::run(argc, argv, program);
  static_cast<void>(std::fputs(notice.after.c_str(), stderr));
  return code;
}
