// For libFuzzer: any bytes as the files of a Compose project.

#include <cstddef>
#include <cstdint>

#include "compose_input.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): the name is libFuzzer's
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static_cast<void>(piccolo::compose::read_project({reinterpret_cast<const char*>(data), size}));
  return 0;
}
