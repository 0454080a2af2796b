// Without a framework: `plain_runner check`, `plain_runner ignore`, or the commands of `run`.

#include <iostream>
#include <string_view>

#include "piccolo/sim/check.hpp"
#include "piccolo/sim/run.hpp"
#include "world.hpp"

int main(int argc, char** argv) {
  const std::string_view mode = argc == 2 ? argv[1] : "";
  if (mode != "check" && mode != "ignore") return piccolo::sim::run(argc, argv, worlds().front());
  std::cout << "buffered before the campaign\n";
  const auto result = piccolo::sim::check(&piccolo::test::counter_with_invariant, 20);
  if (mode == "ignore") return 0;
  std::cout << result;
  return result.exit_code();
}
