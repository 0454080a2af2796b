#pragma once

// The calls of a peer: those that wait for room, and those on each of its connections.

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "connection.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/detail/overload_order.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::rpc::detail {

class Call;
class CallerChannel;
class Link;

// Returns why the server with this hello must be refused, or no error.
using ServerCheck = std::function<std::error_code(const Hello&)>;

struct CallQueue {
  using Calls = std::list<Call*, block_pool::Allocator<Call*>>;

  CallQueue(Env& in, const HostPort& to) noexcept : env(in), address(to) {}
  void send_waiting() noexcept;
  void fail_waiting(const std::error_code& error) noexcept;
  // The error of a call that has waited in vain.
  std::error_code never_sent() noexcept;

  Env& env;
  const HostPort& address;
  std::string own_identity;
  std::string server_identity;  // from its latest hello
  ServerCheck check_server;     // null outside of a peer set
  Link* link = nullptr;         // the one that takes new calls
  Calls waiting;                // oldest first
  std::list<CallerChannel*> waiting_streams;
  piccolo::detail::OverloadOrder order;
  std::uint64_t last_id = 0;
  bool has_started = false;  // `Peer::run`
  RareLine not_started{LogLevel::error};
  RareLine old_server{LogLevel::warn};
};

// It is sent as soon as there is room. Unless it has a result, its end cancels it.
class Call {
 public:
  Call(CallQueue& queue, const Fiber& caller, std::string_view name, std::string body,
       Duration timeout);
  ~Call();
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  std::optional<Result<std::string>> result;
  Changes finished;
  std::optional<Endpoint> sent_to;

 private:
  friend struct CallQueue;
  friend class Link;
  void leave_queue() noexcept;
  void finish(Result<std::string> outcome) noexcept;

  CallQueue& queue_;
  const Fiber& caller_;
  const std::string_view name_;
  std::string body_;
  TimePoint deadline_;                               // while it waits
  std::optional<CallQueue::Calls::iterator> place_;  // the same
  Link* link_ = nullptr;                             // while it is open there
  std::uint64_t id_ = 0;
};

// A connection with its open calls, which fail when it is destroyed.
class Link final : private Connection::Owner {
 public:
  // Written while the link takes new calls, and must exist so long.
  struct Status {
    std::optional<TimePoint> opened_at;
    std::error_code retired;      // why it takes no more
    bool may_have_moved = false;  // the server does not know the name of a stream
    Changes changed;
  };

  Link(CallQueue& queue, const Options& options, Stream stream, bool is_wrapped, Status& status);
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  Task<void> run();
  // Takes no more calls, and closes after the open ones.
  void retire(const std::error_code& why) noexcept;
  Connection& connection() noexcept { return connection_; }

  bool has_room() const noexcept;
  void send(Call& call, Duration timeout) noexcept;
  void give_up(std::uint64_t id) noexcept;
  void buffers_changed() noexcept override;

 private:
  using Calls = std::map<std::uint64_t, Call*, std::less<>,
                         block_pool::Allocator<std::pair<const std::uint64_t, Call*>>>;

  void opened() override;
  bool received(const Frame& frame) override;

  void fail_calls_after(std::uint64_t id, const std::error_code& error) noexcept;

  CallQueue& queue_;
  Status& status_;
  Connection connection_;
  Calls calls_;
  std::error_code retired_;
};

}  // namespace piccolo::rpc::detail
