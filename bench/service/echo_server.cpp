// The executable of echo_world.cpp.

#include "echo.hpp"

int main() try {
  using namespace piccolo::bench;
  asio::io_context io(1);
  asio::co_spawn(io, accept_all({io, {asio::ip::tcp::v4(), 7000}}, &echo), asio::detached);
  io.run();
} catch (...) {
  return 1;
}
