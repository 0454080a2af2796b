#pragma once

// The client's side of a stream.

#include <list>
#include <memory>

#include "calls.hpp"
#include "channel.hpp"

namespace piccolo::rpc::detail {

// Lets a stream outlive its `Peer`. It is a base class, because the destructor of `Channel` still
// uses the peer's state.
struct SharedPeerState {
  std::shared_ptr<void> peer_state;
};

class CallerChannel final : private SharedPeerState, public Channel, private Timer {
 public:
  // It waits in the queue until a link opens it.
  CallerChannel(std::shared_ptr<void> peer, CallQueue& queue, const Options& how,
                StreamAccount& account, CallCounts& counts, std::string_view name,
                std::string body);
  ~CallerChannel() override { give_up(std::make_error_code(std::errc::operation_canceled)); }
  CallerChannel(const CallerChannel&) = delete;
  CallerChannel& operator=(const CallerChannel&) = delete;

  void set_timeout(Duration timeout);
  void open(Link& link) noexcept;

 private:
  void failed(const std::error_code& error) noexcept override;
  void closed() noexcept override;
  void fire() noexcept override;
  void give_up(const std::error_code& why) noexcept;
  void leave_queue() noexcept;

  CallQueue& queue_;
  const std::string_view name_;
  std::string body_;
  const TimePoint began_;
  TimePoint deadline_ = TimePoint::max();
  std::optional<std::list<CallerChannel*>::iterator> place_;
  Link* link_ = nullptr;  // while it is open there
};

}  // namespace piccolo::rpc::detail
