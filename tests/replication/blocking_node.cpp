// The program of blocking_test.py:
//
//   blocking_node member COMMAND...          `run_main` of `WatchedTally`
//   blocking_node check NOBODY HOST:PORT...  runs the checks of blocking_checks.hpp

#include <string_view>

#include "blocking_checks.hpp"

int main(int argc, char** argv) {
  using namespace piccolo;
  if (argc < 3) return 2;
  if (std::string_view(argv[1]) == "check") return tally::blocking::check_all(argc - 1, argv + 1);
  return replication::run_main<tally::WatchedTally>(argc - 1, argv + 1);
}
