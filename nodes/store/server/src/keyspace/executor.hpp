#pragma once

// Checks requests against the state of a keyspace, and calls their handlers.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "keyspace/call.hpp"
#include "keyspace/content.hpp"
#include "keyspace/script_host.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::store {

// The writes of a script or a transaction that have changed something.
struct Effects {
  std::string writes;  // requests
  std::uint64_t work = 0;
};

// The least `EntryHeader::transaction_work` that a leader gives from data version 5 on. Version 3
// had a quarter of it, but counted neither indexes nor parsing.
inline constexpr std::uint64_t sliced_transaction_work = std::uint64_t{2} << 30U;

class Executor {
 public:
  Executor(Content& content, Keyspace::Upgrade upgrade) noexcept
      : content_(content), upgrade_(upgrade) {}

  // Executes the first request, and removes it from `requests`.
  void execute_first(std::string_view& requests, Reply& replies, std::size_t replies_end);
  // The replies to a client get no value that takes them beyond this size.
  void set_values_end(std::size_t size) noexcept { values_end_ = size; }
  // Executes reads, and puts off those that would make the replies long.
  bool makes_parts() const noexcept;
  void execute_part(std::string_view requests, Reply& replies, std::size_t longest_replies);

  bool is_write() const noexcept { return is_write_; }  // the outermost request
  std::uint64_t position() const noexcept { return position_; }
  void set_position(std::uint64_t index) noexcept { position_ = index; }

  struct Present {
    std::int64_t elapsed_ms = 0;
    std::int64_t wall_ms = 0;
  };
  void set_present(Present present) noexcept { present_ = present; }

  // What the scripts of the present entry have taken of their common limit.
  struct ScriptTotals {
    std::uint64_t steps = 0;
    std::uint64_t write_work = 0;
    std::size_t write_bytes = 0;
    std::size_t reply_bytes = 0;
  };
  ScriptTotals& script_totals() noexcept { return script_totals_; }
  ScriptHost& script_host() noexcept { return *host_; }
  // Null: one with the default limits.
  void set_script_host(ScriptHost* host) noexcept { host_ = host != nullptr ? host : &own_host_; }

  // From now on, writes are also added to `effects`, unless it is null. Returns the previous ones.
  Effects* record_into(Effects* effects) noexcept { return std::exchange(effects_, effects); }
  Effects* recording() const noexcept { return effects_; }
  // Executes recorded writes, as a part of the present request.
  void apply_effects(std::string_view writes);
  // Whether the present request counts as begun above the quota. Returns the previous value.
  bool set_began_full(bool began_full) noexcept { return std::exchange(began_full_, began_full); }
  // Whether a command has met a limit, or a reply was too long, since the last call.
  bool take_refusal() noexcept { return std::exchange(has_refused_, false); }
  // Whether a command has met a limit since the last call. That is the same on every member.
  bool take_limit() noexcept { return std::exchange(has_met_limit_, false); }
  void met_limit() noexcept { has_met_limit_ = true; }
  // Returns the sum for the outermost request.
  std::uint64_t count_copied(std::uint64_t elements) noexcept {
    return copied_elements_ += elements;
  }

  // Of the present entry: see `EntryHeader`.
  std::size_t request_bytes() const noexcept { return request_bytes_; }
  std::uint64_t transaction_work() const noexcept { return transaction_work_; }
  void set_limits(const EntryHeader& header) noexcept;
  // What its writes have taken of `entry_work`, without scripts. Each takes at least 1.
  std::uint64_t entry_share() const noexcept {
    return content_.work() - work_before_entry_ + entry_reply_bytes_ + entry_writes_;
  }
  std::uint64_t counted_reply_bytes() const noexcept { return entry_reply_bytes_; }
  bool is_entry_full() const noexcept {
    return puts_off_writes() && entry_writes_ > 0 && entry_share() >= entry_work_;
  }
  bool puts_off_writes() const noexcept {
    return upgrade_ == Keyspace::Upgrade::by_header && content_.counters().version >= 4;
  }
  void begin_entry() noexcept {
    script_totals_ = {};
    work_before_entry_ = content_.work();
    entry_reply_bytes_ = 0;
    entry_writes_ = 0;
  }
  // Outside of a store, each call of `Keyspace::execute` counts as an entry.
  void begin_requests() noexcept {
    if (upgrade_ == Keyspace::Upgrade::on_demand) begin_entry();
  }

 private:
  friend class Call;

  void execute_nested(std::string_view bytes, Reply& replies, Origin origin,
                      std::size_t replies_end);
  void run(const Command& command, Call& call);
  // Whether this is a write by itself, in an entry that has reached its limit of work.
  bool is_entry_spent(Origin origin) const noexcept;

  Content& content_;
  Keyspace::Upgrade upgrade_;
  Present present_;
  std::uint64_t draws_in_reads_ = 0;
  ScriptHost own_host_;
  ScriptHost* host_ = &own_host_;
  ScriptTotals script_totals_;
  Effects* effects_ = nullptr;
  bool has_refused_ = false;
  bool has_met_limit_ = false;
  std::size_t request_bytes_ = value_bytes_max;
  std::uint64_t entry_work_ = EntryHeader().entry_work;
  std::uint64_t transaction_work_ = sliced_transaction_work;  // for reads after a snapshot
  std::uint64_t entry_writes_ = 0;
  std::uint64_t work_before_entry_ = 0;
  std::uint64_t entry_reply_bytes_ = 0;  // see `Call::count_reply`
  std::uint64_t position_ = 0;
  std::size_t values_end_ = SIZE_MAX;

  // During `execute_part`.
  bool is_in_part_ = false;
  bool is_put_off_ = false;          // the reply of the present request will be dropped
  std::size_t part_end_ = SIZE_MAX;  // a request that takes the replies beyond it is put off

  // Of the outermost request that is being executed.
  RequestParser request_;
  bool is_write_ = false;
  bool began_full_ = false;
  std::uint64_t draws_in_write_ = 0;
  std::uint64_t copied_elements_ = 0;
};

}  // namespace piccolo::store
