#include "piccolo/core/detail/peer_list.hpp"

#include <algorithm>
#include <memory>

#include "piccolo/core/detail/name_watch.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::detail {

namespace {

// A machine with both families would otherwise count twice.
std::set<HostPort> members_of_group(const std::vector<Endpoint>& found, Address::Family preferred) {
  const auto is_preferred = [preferred](const Endpoint& each) {
    return each.address.family() == preferred;
  };
  const bool has_preferred = std::ranges::any_of(found, is_preferred);
  std::set<HostPort> members;
  for (const Endpoint& each : found) {
    if (is_preferred(each) || !has_preferred) members.emplace(each.address.to_string(), each.port);
  }
  return members;
}

Address::Family family_of(const std::set<HostPort>& members) {
  return Address::parse(members.begin()->host)->family();
}

}  // namespace

PeerList::PeerList(Env& env, std::span<const HostPort> hosts, std::span<const HostPort> groups,
                   const TimingConfig& timing, Duration lookup_interval, FamilyClaims& claims)
    : env_(env),
      groups_(groups),
      timing_(timing),
      lookup_interval_(lookup_interval),
      claims_(claims) {
  unstarted_.reserve(hosts.size());
  for (const HostPort& host : hosts)
    unstarted_.push_back(entries_.emplace(host, Entry{.is_listed = true}));
}

PeerList::~PeerList() = default;

PeerList::Entry& PeerList::entry_of(const HostPort& peer) {
  if (const auto known = entries_.find(peer); known != entries_.end()) return known->second;
  added_.notify();
  return unstarted_.emplace_back(entries_.emplace(peer, Entry()))->second;
}

bool PeerList::add(const HostPort& host) { return !std::exchange(entry_of(host).is_listed, true); }

bool PeerList::remove(const HostPort& host) noexcept {
  const auto entry = entries_.find(host);
  if (entry == entries_.end() || !std::exchange(entry->second.is_listed, false)) return false;
  end_if_unwanted(entry);
  return true;
}

void PeerList::end_if_unwanted(Entries::iterator entry) noexcept {
  Entry& state = entry->second;
  if (state.is_wanted()) return;
  if (state.has_ended) {
    entries_.erase(entry);
  } else if (!std::exchange(state.is_canceled, true) && state.fiber != nullptr) {
    state.fiber->request_cancel();
  }
}

std::vector<HostPort> PeerList::hosts() const {
  std::vector<HostPort> listed;
  for (const auto& [host, entry] : entries_) {
    if (entry.is_listed) listed.push_back(host);
  }
  return listed;
}

bool PeerList::contains(const HostPort& peer) const noexcept {
  const auto entry = entries_.find(peer);
  return entry != entries_.end() && entry->second.is_wanted();
}

bool PeerList::is_listed(const HostPort& host) const noexcept {
  const auto entry = entries_.find(host);
  return entry != entries_.end() && entry->second.is_listed;
}

Task<void> PeerList::keep_entry(Entries::iterator place) {
  const auto end = [this, place](Entry* ended) {
    ended->fiber = nullptr;
    ended->has_ended = true;
    end_if_unwanted(place);
    ended_.notify();
  };
  const std::unique_ptr<Entry, decltype(end)> entry(&place->second, end);
  entry->fiber = co_await this_fiber();
  if (entry->is_canceled) entry->fiber->request_cancel();
  for (;;) {
    const std::string& name = entry->groups > 0 ? *entry->group_name : place->first.host;
    co_await keep_(place->first, name);
    if (!entry->is_canceled || !entry->is_wanted()) co_return;
    ended_.notify();
    entry->is_canceled = false;
    entry->fiber->retract_cancel();
  }
}

void PeerList::replace_members(const HostPort& group, std::set<HostPort>& members,
                               std::set<HostPort> next) {
  const std::set<HostPort> before = std::exchange(members, std::move(next));
  for (const HostPort& each : members) {
    Entry& entry = entry_of(each);
    entry.group_name = &group.host;
    ++entry.groups;
  }
  for (const HostPort& each : before) {
    --entry_of(each).groups;
    end_if_unwanted(entries_.find(each));
  }
}

// Removes all members, and waits until their tasks have closed their connections.
Task<Result<void>> PeerList::end_members(const HostPort& group, std::set<HostPort>& members) {
  const std::set<HostPort> before = members;
  replace_members(group, members, {});
  const auto is_ending = [this](const HostPort& each) {
    return entries_.contains(each) && !contains(each);
  };
  Result<void> waited;
  while (waited && std::ranges::any_of(before, is_ending)) waited = co_await ended_.wait();
  co_return waited;
}

Task<void> PeerList::follow_group(const HostPort& group, Address::Family preferred) {
  std::set<HostPort> members;
  NameWatch watch(lookup_interval_);
  FamilyWatch families(lookup_interval_);
  // Held while the members have the other family only because the answer may be partial. Other
  // entries could reach the same machines through the preferred family.
  std::optional<FamilyClaims::Claim> doubt;
  RareLine failures(LogLevel::warn);
  const auto is_connected = [this](const HostPort& each) {
    return connected == nullptr || connected->contains(each);
  };
  for (Result<void> slept; slept;) {
    const Answer found = co_await look_up(env_, group, timing_);
    if (!found && is_canceled(found.error())) co_return;
    const TimePoint now = env_.clock.now();
    if (found) families.add(*found, now);
    const bool is_in_doubt = families.missing(now) == preferred;
    std::optional<Address::Family> in_use;
    if (!members.empty() && !(found && has_family(*found, preferred))) in_use = family_of(members);
    const NameWatch::Verdict verdict =
        watch.judge(found, in_use, std::ranges::any_of(members, is_connected), now);
    bool is_accepted = false;
    if (verdict == NameWatch::Verdict::current) {
      std::set<HostPort> next = members_of_group(*found, preferred);
      if (!members.empty() && !next.empty() && family_of(next) != family_of(members)) {
        const Result<void> ended = co_await end_members(group, members);
        if (!ended) co_return;
      }
      const Duration until = families.missing_until().time_since_epoch();
      is_accepted = !is_in_doubt || doubt.emplace(claims_.claim_unknown(preferred, group, until));
      if (!is_accepted) {
        const auto left_out = co_await look_up_family(env_, group, timing_, preferred);
        is_accepted = left_out && left_out->empty();
      }
      if (is_accepted) replace_members(group, members, std::move(next));
    }
    if (verdict == NameWatch::Verdict::gone && !members.empty()) {
      env_.log.warn("The group [{}] no longer exists; removing its {} peers", group,
                    members.size());
      replace_members(group, members, {});
    } else if (!is_accepted) {
      const std::string why =
          found ? "the answer lacks an address family" : error_name(found.error());
      env_.log.log(failures.count(now), "Cannot look up the group [{}]: {}; keeping its {} peers",
                   group, why, members.size());
    }
    if (!is_in_doubt) doubt.reset();
    const Duration pause =
        found ? families.pause(now) : std::min(lookup_interval_, timing_.retry_max);
    slept = co_await env_.clock.sleep_for(pause);
  }
}

Task<void> PeerList::run(Address own, Keep keep) {
  PICCOLO_ASSERT(!has_started(), "a set of peers runs only once; create a new one");
  keep_ = std::move(keep);
  Scope tasks(env_.executor, env_.failures);
  for (const HostPort& group : groups_)
    tasks.spawn(follow_group(group, own.is_unspecified() ? Address::Family::v4 : own.family()));
  for (Result<void> waited; waited;) {
    for (const Entries::iterator each : std::exchange(unstarted_, {}))
      tasks.spawn(keep_entry(each));
    waited = co_await added_.wait();
  }
  co_await tasks.join();
}

}  // namespace piccolo::detail
