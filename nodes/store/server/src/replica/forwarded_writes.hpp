#pragma once

// Writes that this member has forwarded. If the leader's answer is lost, the log tells what has
// become of them. They are only appended in the term for which they were marked. So either this
// member applies them and builds the replies itself, or it applies an entry of a later term first,
// and they are never executed.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "replica/parts.hpp"
#include "replica/waiting_commands.hpp"

namespace piccolo::store {

class ForwardedWrites {
 public:
  // `origin`: see `ForwardMark`.
  ForwardedWrites(const ReplicaParts& parts, std::uint64_t origin);

  // Even if it is canceled, it only ends when the writes can no longer get a place in the log. So
  // they cannot follow the next ones of their client. With `marks`, `leader` must be that of the
  // current term, and the result is only unknown if this member has not learned it within
  // `request_timeout`, or has got a snapshot instead.
  Task<ForwardResult> forward(raft::ServerId leader, const Commands& commands, bool marks);

  // An entry of this term is applied next.
  void reached(raft::Term term);
  // Executes the entry if it has writes that still wait. Otherwise false, and nothing has happened.
  bool execute(std::string_view entry, Keyspace& keyspace, ReplyBudget& budget);
  // A snapshot has replaced the data. It may contain any of them.
  void skip();

 private:
  struct Write;
  using Writes = std::map<std::uint64_t, Write*>;  // by number, and so also by term

  struct Write {
    Write(Writes& all, std::uint64_t unique) : in(all), number(unique) { in.emplace(number, this); }
    ~Write() { in.erase(number); }
    Write(const Write&) = delete;
    Write& operator=(const Write&) = delete;
    void finish(std::optional<ForwardResult> what);

    Writes& in;
    const std::uint64_t number;
    raft::Term term = 0;
    std::size_t count = 0;  // of the requests, which are other ones in the log if they are scripts
    int protocol = 2;
    std::optional<ForwardResult> result;  // never unknown
    bool is_followed = true;              // in the log
    Changes finished;
  };

  Duration lifetime_of(const Commands& commands) const noexcept;
  Task<void> wait_while_open(Write* write, TimePoint open_until);

  Env& env_;
  const StoreConfig& config_;
  const raft::Raft& raft_;
  consensus::Links& links_;
  const std::uint64_t origin_;
  std::string own_marks_;  // how they begin
  std::uint64_t next_number_;
  Writes writes_;
};

}  // namespace piccolo::store
