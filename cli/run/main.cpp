// piccolo-run. `piccolo` starts it, so that the store's executable never links the simulated
// kernel.

#include "piccolo/programs/command_line.hpp"

int main(int argc, char** argv) { return piccolo::programs::run(argc, argv); }
