#pragma once

// A socket that can wait until it is readable or writable. Asio only reports that it is ready; the
// system call then uses the buffer of the operation that is pending at that time. So nothing keeps
// a pointer to the buffer of an operation that was canceled or destroyed.

#include <utility>

#include "boost_asio.hpp"
#include "watch.hpp"

namespace piccolo::real {

// Reference-counted: the user of the socket has one reference, and each current wait has one,
// because Asio may still use this object after its backend was released. Use it only on the loop's
// thread.
class Waiter : public boost::intrusive_ref_counter<Waiter, boost::thread_unsafe_counter> {
 public:
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;
  virtual ~Waiter() = default;

  // Called by `Watch`: the event may have happened.
  void notify(Event event) {
    if (open_) ready(event);
  }

 protected:
  explicit Waiter(WatchedSocket socket) noexcept : watch_(std::move(socket)) {}

  // Calls `ready` later. Has no effect while it is already waiting for the event.
  void wait(Event event) { watch_.wait(*this, event); }
  // The event may have happened: try the operation, and wait again if it would block. Also called
  // if no operation is pending.
  virtual void ready(Event event) = 0;

  int fd() noexcept { return watch_.fd(); }
  // After either of these, `ready` is not called any more.
  void close() noexcept {
    open_ = false;
    watch_.close();
  }
  WatchedSocket release_socket() noexcept {
    open_ = false;
    return watch_.release();
  }

 private:
  bool open_ = true;
  Watch watch_;
};

}  // namespace piccolo::real
