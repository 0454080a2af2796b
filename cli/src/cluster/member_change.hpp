#pragma once

// One change of the members of a running store: asks the leader for it, and waits until it is
// complete. If the leader changes meanwhile, asks the new one.

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/cluster_status.hpp"
#include "cluster/store_access.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::cli {

enum class MemberAction : std::uint8_t { add, remove, lead };

class MemberChange {
 public:
  // `member`: its address for the other members.
  MemberChange(StoreAccess access, MemberAction action, const HostPort& member, Duration patience);

  // Throws UsageError if the change is not possible.
  Task<void> run(Env& env);

  // Afterwards: whether it is complete, and one line for people.
  bool is_complete() const noexcept { return is_complete_; }
  const std::string& result() const noexcept { return result_; }

 private:
  Task<void> ask_leader(Env& env, const StatusRow* leader);
  Task<void> give_up(Env& env, const StatusRow* leader);
  void check(const NodeInfo& leader) const;
  bool is_done(const NodeInfo& leader) const;
  bool cannot_join(const Env& env, const NodeInfo& leader) const;
  std::string progress(const StatusRow* leader) const;
  Task<std::string> send(Env& env, HostPort leader, std::string action, std::string member) const;

  StoreAccess access_;
  const MemberAction action_;
  const std::string member_;
  const Duration patience_;
  bool has_sent_ = false;                  // so the change may have been made, even without a reply
  std::optional<std::uint64_t> asked_in_;  // the term whose leader knows of the change
  TimePoint asked_at_;
  bool is_complete_ = false;
  std::string result_;
};

}  // namespace piccolo::cli
