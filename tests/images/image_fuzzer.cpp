// For libFuzzer. write_corpus.py writes the first inputs.

#include <array>
#include <cstddef>
#include <cstdint>

#include "any_image.hpp"

// The first byte chooses the parser.
// NOLINTNEXTLINE(readability-identifier-naming): the name is libFuzzer's
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace piccolo::image;
  constexpr std::array checks{&check_layers, &check_manifests, &check_reference, &check_pins};
  if (size > 0)
    checks[data[0] % checks.size()]({reinterpret_cast<const char*>(data) + 1, size - 1});
  return 0;
}
