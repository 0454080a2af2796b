#pragma once

// The io_context of a loop. Every io_context of this library is one.

#include "boost_asio.hpp"
#include "piccolo/core/executor.hpp"

namespace piccolo::real {

class LoopContext : public boost::asio::io_context {
 public:
  // Asio needs no locks for the sockets, because they stay on the loop's thread. Other threads may
  // only post to the loop.
  explicit LoopContext(const Executor& executor)
      : io_context(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO), executor_(executor) {}

  // Stops the program with a message if another thread runs the loop.
  static void check_thread(const boost::asio::execution_context& of) noexcept {
    static_cast<const LoopContext&>(of).executor_.check_thread();
  }

 private:
  const Executor& executor_;
};

}  // namespace piccolo::real
