// piccolo-run. `piccolo` starts it, so that the store's executable never links the simulated
// kernel.

#include "piccolo/bundle/command_line.hpp"

int main(int argc, char** argv) { return piccolo::bundle::run(argc, argv); }
