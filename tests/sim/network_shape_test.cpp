// Random settings of kernels and links.

#include "piccolo/sim/detail/network_shape.hpp"

#include <algorithm>

#include "catch.hpp"

namespace piccolo::test {

TEST_CASE("a quarter of the kernels have buffers of the maximum size of Linux") {
  constexpr std::uint32_t megabytes = 1024 * 1024;
  int grown = 0;
  TcpOptions most;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const TcpOptions tcp = sim::draw_tcp(Random(seed));
    if (tcp.send_buffer > 64 * 1024) ++grown;
    CHECK((tcp.send_buffer > 64 * 1024) == (tcp.receive_buffer > 64 * 1024));
    most.send_buffer = std::max(most.send_buffer, tcp.send_buffer);
    most.receive_buffer = std::max(most.receive_buffer, tcp.receive_buffer);
  }
  CHECK(grown > 200);
  CHECK(grown < 300);
  CHECK(most.send_buffer == 4 * megabytes);
  CHECK(most.receive_buffer == 6 * megabytes);
}

}  // namespace piccolo::test
