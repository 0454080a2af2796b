#pragma once

// A connection to the store whose every reply is compared with the committed log:
//   replies        a reply is, byte for byte, what Redis would answer; one for each request
//   linearizable   an answered write is committed; a read sees the data after an entry that was
//                  the last committed one at some time between the request and its reply, and a
//                  majority has confirmed the leader in that time; a pipeline keeps its order
// So transactions and scripts are atomic, and no key returns after it has expired.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "store/clients.hpp"
#include "store/connection.hpp"
#include "store/workload/pipeline.hpp"
#include "store/workload/session_model.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

// What has become of the requests of a pipeline.
struct PipelineOutcome {
  std::size_t answered = 0;       // commands on keys
  std::size_t failed = 0;         // with TRYAGAIN, DISKFULL or UNKNOWN
  std::size_t without_space = 0;  // of those, with DISKFULL
  std::size_t over_quota = 0;     // of those, with OOM at data version 1
  bool is_complete = false;       // all replies have arrived
  store::ReplyValue last_reply;   // if it is complete

  bool is_served() const noexcept { return is_complete && failed == 0; }
};

class CheckedSession {
 public:
  CheckedSession(Env& env, StoreClients& clients, StoreWorkload& workload, std::string name);

  // Unless it is connected to this node. Each pipeline is for the current connection.
  Task<bool> connect(std::size_t node, Duration timeout);
  Pipeline pipeline() { return {workload_, model_, draws_}; }
  // Closes the connection unless all replies arrive in time.
  Task<PipelineOutcome> exchange(const Pipeline* pipeline, Duration timeout);
  void close() noexcept { connection_.close(); }

 private:
  // Of the current pipeline.
  struct Progress {
    TimePoint sent_at;
    std::uint64_t sent_moment = 0;
    raft::Index seen = 0;  // later requests must see this entry
    raft::Index read = 0;  // later writes must come after this one
    bool may_use_old_version = false;
    std::uint64_t last_write = 0;
    std::size_t replies = 0;
    std::size_t reply_bytes = 0;
    PipelineOutcome outcome;
  };

  Task<Result<void>> converse(const Pipeline* pipeline);
  Task<Result<void>> send_in_parts(std::string_view bytes);
  bool is_login_overdue(const std::string& reply) const;
  void check(const Pipeline::Request& request, const std::string& reply);
  bool take_failure(const Pipeline::Request& request, const std::string& reply);
  bool is_expected(const std::string& reply, const std::string& expected) const;
  bool is_refused_by_old_version(const Pipeline::Request& request, const std::string& reply) const;
  void check_after_failed_watch(const Pipeline::Request& request, const std::string& reply);
  void check_write(const Pipeline::Request& request, const std::string& reply);
  std::string expected_after(const Pipeline::Request& request, raft::Index after) const;
  void check_read(const Pipeline::Request& request, const std::string& reply);
  void violated(const char* invariant, const Pipeline::Request& request, const std::string& reply,
                const std::string& why);

  Env& env_;
  StoreClients& clients_;
  StoreWorkload& workload_;
  const std::string name_;
  Draws draws_;
  StoreConnection connection_;
  std::size_t node_ = 0;
  TimePoint opened_at_;
  bool has_had_reply_ = false;
  SessionModel model_;
  Progress progress_;
};

}  // namespace piccolo::sim
