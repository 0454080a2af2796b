#pragma once

// Waits for a socket with Asio's epoll reactor, at no cost per wait.
//
// Asio's own `async_wait` needs a system call each time, to rearm the descriptor, and a handler
// with its memory. Instead, this code gives the reactor one operation per event, which stays there
// as long as the socket exists: each time the reactor tries the operation, it answers "not done
// yet". The descriptor is registered once and edge-triggered, so the kernel reports everything that
// happens after the last try.
//
// This uses internals of Boost.Asio (boost::asio::detail), because its public interface is too
// slow. With `async_wait` on each socket, an echo server needs 10% to 20% more CPU time. With our
// own epoll descriptor inside Asio's, it needs 17% more for a single connection.

#include <array>
#include <type_traits>

#include "boost_asio.hpp"
#include "event.hpp"
#include "loop_context.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::real {

class Waiter;

// A descriptor that is registered in the reactor. Use it only on the thread of its loop.
class WatchedSocket {
 public:
  WatchedSocket(WatchedSocket&& other) noexcept
      : reactor_(other.reactor_),
        socket_(std::move(other.socket_)),
        state_(std::exchange(other.state_, nullptr)) {}
  WatchedSocket& operator=(WatchedSocket&&) = delete;
  ~WatchedSocket() { close(); }

  int get() const noexcept {
    LoopContext::check_thread(reactor_.context());
    return socket_.get();
  }
  bool is_open() const noexcept { return socket_.valid(); }
  void close() noexcept;

 private:
  friend Result<WatchedSocket> watch(boost::asio::io_context& io, os::FileDescriptor socket);
  friend class Watch;
  using Reactor = boost::asio::detail::reactor;

  WatchedSocket(Reactor& reactor, os::FileDescriptor socket) noexcept
      : reactor_(reactor), socket_(std::move(socket)) {}

  Reactor& reactor_;
  os::FileDescriptor socket_;
  Reactor::per_descriptor_data state_ = nullptr;
};

Result<WatchedSocket> watch(boost::asio::io_context& io, os::FileDescriptor socket);

// The socket of a waiter, with its operations in the reactor. Not movable, because the reactor
// stores its address.
class Watch {
 public:
  explicit Watch(WatchedSocket socket) noexcept : socket_(std::move(socket)) {}
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  int fd() const noexcept { return socket_.get(); }
  // From now on, the waiter is notified each time the event may have happened.
  void wait(Waiter& waiter, Event event) {
    Interest& interest = interests_[index(event)];
    if (!interest.started()) interest.start(socket_, waiter, event);
  }
  // The waiter is not notified any more.
  void close() noexcept { socket_.close(); }
  WatchedSocket release() noexcept;

 private:
  class Interest final : public boost::asio::detail::reactor_op {
   public:
    Interest() noexcept : reactor_op(boost::system::error_code(), &perform, &complete) {}
    bool started() const noexcept { return waiter_ != nullptr; }
    void start(WatchedSocket& socket, Waiter& waiter, Event event);

   private:
    using Reactor = boost::asio::detail::reactor;
    using Error =
        std::conditional_t<BOOST_VERSION >= 109300, int, const boost::system::error_code&>;

    template <int direction>
    void add_to_reactor(WatchedSocket& socket);
    static status perform(reactor_op* base);
    static void complete(void* owner, boost::asio::detail::operation* base, Error error,
                         std::size_t bytes);

    Waiter* waiter_ = nullptr;  // one reference, while the reactor has this operation
    Event event_{};
    bool listening_ = false;  // false: notifications from the reactor are ignored
  };

  WatchedSocket socket_;
  std::array<Interest, event_count> interests_;
};

}  // namespace piccolo::real
