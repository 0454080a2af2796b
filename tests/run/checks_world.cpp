// A world whose executables are the scripts `node`, `a` and `final` of the working directory.
// Without `final`, it does not ask for checks, unless a file `checked` asks for those of the node.
// With a file `count`, it is not deterministic.

#include <filesystem>
#include <string>
#include <utility>

#include "piccolo/programs/checks.hpp"
#include "piccolo/sim/run.hpp"

namespace {

using namespace piccolo;

posix::Executable script(const char* path) {
  posix::Executable program;
  program.path = path;
  // No world may keep anything from one run to the next.
  static int starts = 0;
  if (std::filesystem::exists("count")) program.arguments = {std::to_string(++starts)};
  return program;
}

void build(sim::Simulation& simulation) {
  Program node = std::filesystem::exists("checked") ? programs::checked(simulation, script("node"))
                                                    : posix::executable(script("node"));
  simulation.add_node(simulation.add_host("db"), "db", std::move(node));
  if (!std::filesystem::exists("final")) {
    simulation.add_client("a", posix::executable(script("a")));
    return;
  }
  simulation.add_client("a", programs::checked(simulation, script("a")));
  programs::add_final(simulation, script("final"));
}

}  // namespace

int main(int argc, char** argv) {
  sim::WorldDescription world;
  world.name = "scripts";
  world.about = "scripts that print checks";
  world.build = &build;
  return sim::run(argc, argv, world);
}
