// The registry as an executable of its own, which serves port 7000 and keeps its file in the
// working directory.

#include <chrono>
#include <exception>
#include <iostream>
#include <thread>

#include "registry.hpp"

int main() try {
  const Registry registry(".", 7000);
  for (;;) std::this_thread::sleep_for(std::chrono::hours(1));
} catch (const std::exception& error) {
  std::cerr << "cannot start: " << error.what() << '\n';
  return 1;
}
