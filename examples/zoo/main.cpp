// The command-line program of the zoo: `zoo list`, `zoo sim --world echo.lost-wakeup` and `zoo
// replay 1 --world echo.lost-wakeup`.

#include "piccolo/testing.hpp"
#include "zoo.hpp"

int main(int argc, char** argv) {
  piccolo::sim::Application program;
  program.name = "zoo";
  program.about = "Worlds with planted bugs, and their correct twins.";
  for (auto& specimen : piccolo::zoo::all_specimens()) {
    program.worlds.push_back(specimen.broken);
    program.worlds.push_back(specimen.correct);
  }
  return piccolo::sim::run(argc, argv, program);
}
