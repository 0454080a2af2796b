#pragma once

// Runs one task for each host of a list that can change, and for each address of its groups.

#include <functional>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/family_claims.hpp"
#include "piccolo/core/discovery_config.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"

namespace piccolo::detail {

class PeerList {
 public:
  // `name` is the host of the peer, or that of its group. Both stay valid while the task runs. A
  // host that is removed and added again gets its next task after the last one has ended.
  using Keep = std::function<Task<void>(const HostPort& peer, const std::string& name)>;

  // The arguments must outlive it. A host that is listed twice gets two tasks.
  PeerList(Env& env, std::span<const HostPort> hosts, std::span<const HostPort> groups,
           const TimingConfig& timing, Duration lookup_interval, FamilyClaims& claims);
  PeerList(const PeerList&) = delete;
  PeerList& operator=(const PeerList&) = delete;

  ~PeerList();

  // Once, until it is canceled. Of a group, it takes the addresses of one family: IPv6 if `own` is
  // a particular address of it, or if there are no others.
  Task<void> run(Address own, Keep keep);
  bool has_started() const noexcept { return keep_ != nullptr; }

  bool add(const HostPort& host);
  bool remove(const HostPort& host) noexcept;
  std::vector<HostPort> hosts() const;  // without the members of groups
  bool contains(const HostPort& peer) const noexcept;
  bool is_listed(const HostPort& host) const noexcept;  // whether `hosts` has it

  // The peers that are connected. If this is null, all count as connected.
  const std::set<HostPort>* connected = nullptr;

 private:
  struct Entry {
    bool is_wanted() const noexcept { return is_listed || groups > 0; }

    const std::string* group_name = nullptr;
    std::size_t groups = 0;
    Fiber* fiber = nullptr;  // while its task runs
    bool is_listed = false;
    bool is_canceled = false;
    bool has_ended = false;
  };
  using Entries = std::multimap<HostPort, Entry, std::less<>,
                                block_pool::Allocator<std::pair<const HostPort, Entry>>>;

  Entry& entry_of(const HostPort& peer);
  void end_if_unwanted(Entries::iterator entry) noexcept;
  Task<void> keep_entry(Entries::iterator place);
  void replace_members(const HostPort& group, std::set<HostPort>& members, std::set<HostPort> next);
  Task<Result<void>> end_members(const HostPort& group, std::set<HostPort>& members);
  Task<void> follow_group(const HostPort& group, Address::Family preferred);

  Env& env_;
  const std::span<const HostPort> groups_;
  const TimingConfig& timing_;
  const Duration lookup_interval_;
  FamilyClaims& claims_;
  Keep keep_;
  Entries entries_;
  std::vector<Entries::iterator> unstarted_;
  Changes added_;
  Changes ended_;  // the task of an entry has ended
};

}  // namespace piccolo::detail
