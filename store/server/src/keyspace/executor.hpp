#pragma once

// Checks requests against the state of a keyspace, and calls their handlers.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "keyspace/call.hpp"
#include "keyspace/content.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::store {

class Executor {
 public:
  Executor(Content& content, Keyspace::Upgrade upgrade) noexcept
      : content_(content), upgrade_(upgrade) {}

  // Executes the first request, and removes it from `requests`.
  void execute_first(std::string_view& requests, Reply& replies, std::size_t replies_end);
  // Executes reads, and puts off those that would make the replies long.
  bool makes_parts() const noexcept;
  void execute_part(std::string_view requests, Reply& replies, std::size_t longest_replies);

  std::uint64_t position() const noexcept { return position_; }
  void set_position(std::uint64_t index) noexcept { position_ = index; }

  struct Present {
    std::int64_t elapsed_ms = 0;
    std::int64_t wall_ms = 0;
  };
  void set_present(Present present) noexcept { present_ = present; }

  // What the scripts of the present entry have taken of their common limit.
  std::uint64_t script_steps() const noexcept { return script_steps_; }
  void add_script_steps(std::uint64_t steps) noexcept { script_steps_ += steps; }
  void begin_entry() noexcept {
    script_steps_ = 0;
    work_before_entry_ = content_.work();
    entry_reply_bytes_ = 0;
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
  std::uint64_t script_steps_ = 0;
  std::uint64_t work_before_entry_ = 0;
  std::uint64_t entry_reply_bytes_ = 0;  // see `Call::count_reply`
  std::uint64_t position_ = 0;

  // During `execute_part`.
  bool is_in_part_ = false;
  bool is_put_off_ = false;          // the reply of the present request will be dropped
  std::size_t part_end_ = SIZE_MAX;  // a request that takes the replies beyond it is put off

  // Of the outermost request that is being executed.
  RequestParser request_;
  bool is_write_ = false;
  bool began_full_ = false;
  std::uint64_t draws_in_write_ = 0;
};

}  // namespace piccolo::store
