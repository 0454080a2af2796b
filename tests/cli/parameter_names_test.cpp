// A world's parameter keeps its name when Piccolo gives that name to an option.

#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/sim/run.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::sim {
namespace {

// The world refuses to run unless the parameter is 7.
int run_with_parameter(const std::string& name, std::vector<std::string> words) {
  WorldDescription world;
  world.name = "world";
  world.parameters = {Parameter::count(name, "A number", 0, 0, 9)};
  world.build = [name](Simulation& simulation) {
    if (simulation.parameters().count(name) != 7) simulation.refuse("it is not 7");
  };
  words.insert(words.begin(), world.name);
  words.insert(words.end(), {"--faults", "none", "--duration", "1s", "--no-fork"});
  std::vector<char*> pointers;
  pointers.reserve(words.size());
  for (std::string& each : words) pointers.push_back(each.data());
  return run(static_cast<int>(pointers.size()), pointers.data(), world);
}

TEST_CASE("parameter names: a parameter comes before the new name of an option") {
  for (const std::string name : {"trace", "cpu-budget", "check-determinism", "help-all"}) {
    INFO(name);
    CHECK(run_with_parameter(name, {"replay", "1", "--" + name, "7"}) == exit_passed);
    CHECK(run_with_parameter(name, {"replay", "1", "--" + name, "6"}) == exit_usage);
  }
}

TEST_CASE("parameter names: the option then has its old name") {
  CHECK(run_with_parameter("trace", {"replay", "1", "--trace", "7", "--jsonl", "/dev/null"}) ==
        exit_passed);
}

}  // namespace
}  // namespace piccolo::sim
