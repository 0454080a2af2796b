#pragma once

namespace piccolo::bundle {

// The `main` of `piccolo-run`: `programs::run`, which also writes and reads bundles.
int run(int argc, char** argv);

}  // namespace piccolo::bundle
