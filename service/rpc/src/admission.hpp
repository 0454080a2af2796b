#pragma once

// Decides when a server reads a request, and when it runs the handler. What does not fit waits.
//
// Input, which is frames that are being read and encoded requests, has half of the memory. Work,
// which is decoded requests and replies, has the other half. Work ends without more input, so
// the two cannot deadlock.

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <vector>

#include "connection.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/detail/overload_order.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc::detail {

struct Method {
  AnyHandler handler;
  std::size_t reply_estimate = 0;  // reserved for each handler that runs
  std::size_t largest_reply = 0;
  bool has_large_replies = false;  // judged by the last one
  bool is_slow = false;            // the same; it may have blocked the loop
  std::size_t running = 0;
  TimePoint estimated_at = {};
  StreamHandler stream_handler = nullptr;  // instead of `handler`
  CallCounts* counts = nullptr;
};
using Methods = std::map<std::string, Method, std::less<>>;

class Admission final : private Timer {
 public:
  // What a connection uses. It must outlive its tickets.
  class Account {
   public:
    Account(Admission& admission, Connection& connection) noexcept
        : admission_(admission), connection_(connection) {}
    ~Account();
    Account(const Account&) = delete;
    Account& operator=(const Account&) = delete;

    // For `Connection::Owner`.
    bool may_take_request();
    bool may_buffer(std::size_t more_bytes);
    void buffers_changed() noexcept;

    std::size_t awaited() const noexcept { return awaited_; }

   private:
    friend class Admission;
    bool pause();
    void charge(std::size_t input, std::size_t output) noexcept;

    Admission& admission_;
    Connection& connection_;
    std::size_t input_bytes_ = 0;
    std::size_t output_bytes_ = 0;
    std::size_t awaited_ = 0;  // requests that are not abandoned
    std::size_t running_ = 0;
    bool is_paused_ = false;
  };

  // What a request uses.
  class Ticket {
   public:
    Ticket(Account& account, Method& method, std::size_t encoded_bytes) noexcept;
    ~Ticket();
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;

    // If this returns false, wait for `turn` at once. Then decode the request, without waiting.
    bool try_start();
    Changes::Wait turn() noexcept { return turn_.wait(); }
    void decoded(std::size_t bytes) noexcept;
    void replied(std::size_t bytes) noexcept;
    void abandon() noexcept;  // the caller no longer waits
    bool is_abandoned() const noexcept { return is_abandoned_; }

   private:
    friend class Admission;
    using Queue = std::list<Ticket*, block_pool::Allocator<Ticket*>>;

    Admission& admission_;
    Account& account_;
    Method& method_;
    const std::size_t encoded_bytes_;
    std::size_t decoded_bytes_ = 0;
    enum class State : std::uint8_t { received, waiting, running } state_ = State::received;
    bool is_abandoned_ = false;
    Queue::iterator place_;  // while it waits
    TimePoint started_at_;
    Changes turn_;
  };

  Admission(Clock& clock, const Options& options, Methods& methods) noexcept;
  ~Admission() = default;  // the last ticket has disarmed the timer
  Admission(const Admission&) = delete;
  Admission& operator=(const Admission&) = delete;

  void caller_gave_up() noexcept { order_.caller_gave_up(); }
  std::size_t open_requests() const noexcept { return running_ + not_running_; }
  std::size_t awaited() const noexcept { return awaited_; }
  std::size_t memory_bytes() const noexcept {
    return input_bytes_ + encoded_bytes_ + decoded_bytes_ + output_bytes_;
  }

 private:
  bool may_start(const Ticket& ticket) const noexcept;
  void start(Ticket& ticket) noexcept;
  Ticket* next_in_queue() const noexcept;
  void start_next() noexcept;
  void schedule(Duration after) noexcept;
  void work_changed() noexcept;
  void input_freed() noexcept;
  void set_estimate(Method& method, std::size_t bytes) noexcept;
  void fire() noexcept override;

  Clock& clock_;
  const Options& options_;
  Methods& methods_;
  const std::size_t half_;
  const std::size_t running_max_;

  std::size_t input_bytes_ = 0;
  std::size_t encoded_bytes_ = 0;
  std::vector<Account*> paused_;
  const Account* overdrawing_ = nullptr;

  std::size_t decoded_bytes_ = 0;
  std::size_t output_bytes_ = 0;
  std::size_t reserved_bytes_ = 0;
  std::size_t running_ = 0;
  std::size_t not_running_ = 0;
  std::size_t awaited_ = 0;
  Ticket::Queue queue_;  // oldest first
  piccolo::detail::OverloadOrder order_;
  const Ticket* starting_ = nullptr;  // has its turn, but is not decoded yet
  TimePoint slice_began_;
  TimePoint fires_at_;
};

}  // namespace piccolo::rpc::detail
