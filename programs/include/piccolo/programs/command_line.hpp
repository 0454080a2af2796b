#pragma once

// The command line of `piccolo run`, which tests the programs that piccolo.toml describes.

namespace piccolo::programs {

// Returns the exit code; docs/reference/verdicts.md lists them. Call it once, from `main`.
int run(int argc, char** argv);

}  // namespace piccolo::programs
