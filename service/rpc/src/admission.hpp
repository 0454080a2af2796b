#pragma once

// Decides when a server reads a request, and when it runs the handler. What does not fit waits.
//
// Input, which is frames that are being read and encoded requests, has half of the memory. Work,
// which is decoded requests and replies, has the other half. Work ends without more input, so
// the two cannot deadlock.
//
// The size of a decoded request is only known while it is decoded. It may take whatever is free of
// the whole limit. If that is too little, the request goes back into the queue.
//
// The size of a reply is only known afterwards, so each running handler reserves an estimate.
// Until several large replies have confirmed it, that is only a guess, and it holds a call back for
// a short time at most.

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
  // Reserved for each handler that runs. For a stream, it is the size of its large messages.
  std::size_t reply_estimate = 0;
  // Rises with each large reply or message, and falls with each small one.
  unsigned large_reply_score = 0;
  bool has_large_replies = false;  // true if the last reply was large
  bool is_slow = false;  // true if the last call was slow, and so may have blocked the event loop
  std::size_t running = 0;
  TimePoint estimated_at = {};
  StreamHandler stream_handler = nullptr;  // instead of `handler`
  CallCounts* counts = nullptr;
  bool only_waits = false;    // so it is never slow
  bool is_long_poll = false;  // its tickets never count as running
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

    // If this returns false, call `wait_for_turn` at once. Then decode the request, without
    // waiting.
    bool try_start();
    // Returns false if the server sheds load, and the request should be refused. It also ends when
    // the task is canceled.
    Task<bool> wait_for_turn(std::uint32_t timeout_ms);
    // How much memory the decoded request may take now.
    std::size_t room() const noexcept;
    void decoded(std::size_t bytes) noexcept;
    // Instead of `decoded`, if decoding has stopped at this size for lack of room. Then call
    // `try_start` again.
    void postpone(std::size_t bytes) noexcept;
    void replied(std::size_t bytes) noexcept;
    void abandon() noexcept;  // the caller no longer waits
    bool is_abandoned() const noexcept { return is_abandoned_; }

   private:
    friend class Admission;
    using Queue = std::list<Ticket*, block_pool::Allocator<Ticket*>>;

    void stop_running() noexcept;

    Admission& admission_;
    Account& account_;
    Method& method_;
    const std::size_t encoded_bytes_;
    std::size_t decoded_bytes_ = 0;
    std::size_t needed_room_ = 0;  // before it is worth decoding the request again
    enum class State : std::uint8_t { received, waiting, running } state_ = State::received;
    bool is_abandoned_ = false;
    bool is_overdue_ = false;  // it has waited so long that no guess may hold it back
    Queue::iterator place_;    // while it waits
    TimePoint started_at_;
    Changes turn_;
  };

  Admission(Clock& clock, const Options& options, Methods& methods) noexcept;
  ~Admission() = default;  // the last ticket has disarmed the timer
  Admission(const Admission&) = delete;
  Admission& operator=(const Admission&) = delete;

  // Whether calls that cannot start soon are refused.
  bool sheds_load() const noexcept {
    return options_.shed_load.value_or(options_.memory_bytes_max != Options().memory_bytes_max);
  }
  // How long a call with this timeout may wait, and still start "soon". 0 stands for no timeout.
  static Duration short_wait(std::uint32_t timeout_ms) noexcept;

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
  std::size_t large_requests_ = 0;  // those with a large part of `decoded_bytes_`
  std::size_t output_bytes_ = 0;
  std::size_t reserved_bytes_ = 0;
  std::size_t running_bytes_ = 0;  // the part of `encoded_bytes_` whose handlers run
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
