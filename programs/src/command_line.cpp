#include "piccolo/programs/command_line.hpp"

#include "crash_test/command.hpp"
#include "phases/programs_world.hpp"
#include "piccolo/sim/run.hpp"

int piccolo::programs::run(int argc, char** argv) {
  piccolo::sim::Application program;
  program.name = "piccolo-run";
  program.about =
      "Tests unmodified Linux programs in simulated worlds with faults.\n\n  piccolo-run init      "
      " writes piccolo.toml, which describes nodes and clients\n  piccolo-run            runs a "
      "campaign of that file, or of -f FILE\n  piccolo-run --out DIR  also shrinks the failures, "
      "and leaves reports in DIR\n\nWithout a file:\n\n  piccolo-run --node 'db=./server' --client "
      "'./client db'\n\n  --node NAME=COMMAND  a program under test, on a host with this name;\n   "
      "                    repeatable\n  --client COMMAND     a program that must exit with 0 "
      "after the faults\n                       have ended, and fails the seed by printing\n       "
      "                `@fail NAME: text`; repeatable\n\nThe default command is `sim`; "
      "`piccolo-run sim --help` lists its options. Options can\ncome before or after the "
      "command.\n";
  program.version = PICCOLO_VERSION;
  program.worlds = {piccolo::programs::programs_world()};
  program.commands.emplace_back([argc, argv](CLI::App& app, int& exit_code) {
    piccolo::programs::crash_test::add_command(app, exit_code, {argv, argv + argc});
  });
  program.default_command = "sim";
  return piccolo::sim::run(argc, argv, program);
}
