#include "watch.hpp"

#include <utility>

#include "waiter.hpp"

namespace piccolo::real {

Result<WatchedSocket> watch(boost::asio::io_context& io, os::FileDescriptor socket) {
  auto& reactor = boost::asio::use_service<boost::asio::detail::reactor>(io);
  reactor.init_task();
  WatchedSocket watched(reactor, std::move(socket));
  const int error = reactor.register_descriptor(watched.get(), watched.state_);
  if (error != 0) return failure(std::error_code(error, std::generic_category()));
  return watched;
}

void WatchedSocket::close() noexcept {
  if (state_ == nullptr) return;
  // `closing` is false, so that the reactor unregisters the socket itself: closing the descriptor
  // does not, if another loop shares the socket.
  reactor_.deregister_descriptor(get(), state_, false);
  static_cast<void>(os::FileDescriptor(std::move(socket_)));
  reactor_.cleanup_descriptor_data(state_);
}

WatchedSocket Watch::release() noexcept {
  socket_.reactor_.cancel_ops(fd(), socket_.state_);
  return std::move(socket_);
}

// The operation is speculative, because the reactor would otherwise rearm the descriptor.
template <int direction>
void Watch::Interest::add_to_reactor(WatchedSocket& socket) {
  Reactor& reactor = socket.reactor_;
#if BOOST_VERSION >= 109300
  const bool has_failed = reactor.start_op<direction, &perform>(socket.get(), socket.state_, this);
  if (has_failed) reactor.post_immediate_completion(this, false);
#else
  reactor.start_op(direction, socket.get(), socket.state_, this, false, true);
#endif
}

void Watch::Interest::start(WatchedSocket& socket, Waiter& waiter, Event event) {
  intrusive_ptr_add_ref(&waiter);
  waiter_ = &waiter;
  event_ = event;
  switch (event) {
    case Event::read:
      add_to_reactor<Reactor::read_op>(socket);
      break;
    case Event::write:
      add_to_reactor<Reactor::write_op>(socket);
      break;
    case Event::error:
      add_to_reactor<Reactor::except_op>(socket);
      break;
  }
  listening_ = true;
}

boost::asio::detail::reactor_op::status Watch::Interest::perform(reactor_op* base) {
  auto& self = *static_cast<Interest*>(base);
  if (self.listening_) self.waiter_->notify(self.event_);
  return not_done;
}

// The reactor has released the operation: after closing, because the io_context is being destroyed,
// or because the reactor cannot watch this direction.
void Watch::Interest::complete(void* owner, boost::asio::detail::operation* base, Error,
                               std::size_t) {
  auto& self = *static_cast<Interest*>(base);
  self.listening_ = false;
  const boost::intrusive_ptr<Waiter> waiter(std::exchange(self.waiter_, nullptr), false);
  if (owner != nullptr) waiter->notify(self.event_);
}

}  // namespace piccolo::real
