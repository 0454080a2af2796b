#pragma once

// A service registry. Its entries expire unless they are renewed, and it records every change.

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "piccolo/replication.hpp"

// The registry keeps only the latest `changes_max` changes. Replies and notifications carry them in
// batches of about `batch_bytes`, because an RPC message has at most 1 MiB.
#ifdef LEASES_SMALL_LIMITS  // so that the short runs of the simulation test reach them
inline constexpr std::size_t changes_max = 12, batch_bytes = 70;
#else
inline constexpr std::size_t changes_max = 10'000, batch_bytes = 65'536;
#endif
// For a name and its address. A page has at least one entry, and its message has two more names.
inline constexpr std::size_t entry_bytes_max = 250'000;

// Counts what is put into a batch.
struct Batch {
  std::size_t bytes = 0;

  // Returns whether this still fits. The first item always does.
  bool add(const std::string& service, const std::string& address) {
    constexpr std::size_t numbers_and_lengths = 32;
    const bool is_first = bytes == 0;
    bytes += service.size() + address.size() + numbers_and_lengths;
    return is_first || bytes <= batch_bytes;
  }
};

// A service has got a new address, or has lost its entry if the address is empty.
struct Change {
  std::uint64_t revision = 0;
  std::uint64_t previous = 0;  // a client that has not seen this revision has fallen too far behind
  std::string service, address;
  static constexpr std::array field_names{"revision", "previous", "service", "address"};
  auto fields() { return std::tie(revision, previous, service, address); }
  bool operator==(const Change&) const = default;
};

// Creates or renews an entry. It is refused if another address holds the service's lease.
struct Register {
  static constexpr std::string_view name = "Register";
  using Reply = bool;
  std::string service, address;
  piccolo::Duration lease{};
  static constexpr std::array field_names{"service", "address", "lease"};
  auto fields() { return std::tie(service, address, lease); }
};

// Says where the leader sends its notifications.
struct Subscribe {
  static constexpr std::string_view name = "Subscribe";
  using Reply = bool;
  std::string address;
  static constexpr std::array field_names{"address"};
  auto fields() { return std::tie(address); }
};

// The leader task records that the subscriber has the changes up to this revision.
struct Notified {
  static constexpr std::string_view name = "Notified";
  using Reply = void;
  std::uint64_t revision = 0;
  static constexpr std::array field_names{"revision"};
  auto fields() { return std::tie(revision); }
};

struct Lookup {
  static constexpr std::string_view name = "Lookup";
  using Reply = std::string;
  std::string service;
  static constexpr std::array field_names{"service"};
  auto fields() { return std::tie(service); }
};

// A watch: it waits until there is a change after this revision, and returns the next batch.
struct ChangesAfter {
  static constexpr std::string_view name = "ChangesAfter";
  static constexpr piccolo::replication::Watch watch{};
  using Reply = std::vector<Change>;
  std::uint64_t revision = 0;
  static constexpr std::array field_names{"revision"};
  auto fields() { return std::tie(revision); }
};

// Some of the entries, in the order of their names.
struct Page {
  std::uint64_t revision = 0;
  std::map<std::string, std::string> addresses;  // by service
  std::optional<std::string> next;               // where the next page begins, if there is one
  static constexpr std::array field_names{"revision", "addresses", "next"};
  auto fields() { return std::tie(revision, addresses, next); }

  // The revision stays that of the first page.
  void append(const Page& later) {
    addresses.insert_range(later.addresses);
    next = later.next;
  }
};

// Returns the page that begins at this name. The first page begins at the empty name.
struct ListFrom {
  static constexpr std::string_view name = "ListFrom";
  using Reply = Page;
  std::string service;
  static constexpr std::array field_names{"service"};
  auto fields() { return std::tie(service); }
};

struct Registry {
  static constexpr std::string_view name = "Registry";
  using Commands = std::tuple<Register, Subscribe, Notified>;
  using Queries = std::tuple<Lookup, ChangesAfter, ListFrom>;
  using Context = piccolo::replication::Context;
  using Duration = piccolo::Duration;

  struct Entry {
    std::string address;
    Duration deadline{};
    auto fields() { return std::tie(address, deadline); }
    bool operator==(const Entry&) const = default;
  };

  std::map<std::string, Entry> entries;
  std::set<std::pair<Duration, std::string>> deadlines;  // of the entries, the earliest one first
  std::deque<Change> changes;                            // the latest ones
  std::uint64_t revision = 0, notified = 0;
  std::string subscriber;
  static constexpr std::array field_names{"entries",  "deadlines", "changes",
                                          "revision", "notified",  "subscriber"};
  auto fields() { return std::tie(entries, deadlines, changes, revision, notified, subscriber); }
  bool operator==(const Registry&) const = default;

  bool apply(const Register& request, const Context& context) {
    if (request.address.empty() || request.lease <= Duration(0) ||
        request.lease > std::chrono::days(1) ||
        request.service.size() + request.address.size() > entry_bytes_max)
      return false;
    const auto [found, is_new] = entries.try_emplace(request.service, Entry{request.address});
    Entry& entry = found->second;
    if (entry.address != request.address) return false;
    if (is_new) record(request.service, request.address, context);
    deadlines.erase({entry.deadline, request.service});
    entry.deadline = std::max(entry.deadline, context.elapsed + request.lease);
    deadlines.emplace(entry.deadline, request.service);
    return true;
  }
  bool apply(const Subscribe& request) {
    if (!piccolo::HostPort::parse(request.address)) return false;
    subscriber = request.address;
    return true;
  }
  void apply(const Notified& request) {
    notified = std::clamp(request.revision, notified, revision);
  }

  static constexpr piccolo::replication::Timers timers{};
  std::optional<Duration> next_timer() const {
    if (deadlines.empty()) return std::nullopt;
    return deadlines.begin()->first;
  }
  void on_timer(const Context& context) {
    while (!deadlines.empty() && deadlines.begin()->first <= context.elapsed) {
      const std::string service = deadlines.extract(deadlines.begin()).value().second;
      entries.erase(service);
      record(service, "", context);
    }
  }

  std::string query(const Lookup& lookup) const {
    return entries.contains(lookup.service) ? entries.at(lookup.service).address : "";
  }

  bool can_answer(const ChangesAfter& watch) const { return revision > watch.revision; }
  std::vector<Change> query(const ChangesAfter& watch) const {
    const auto first = std::ranges::upper_bound(changes, watch.revision, {}, &Change::revision);
    auto end = first;
    for (Batch batch; end != changes.end() && batch.add(end->service, end->address);) ++end;
    return {first, end};
  }

  Page query(const ListFrom& list) const {
    Page page{revision, {}, std::nullopt};
    auto each = entries.lower_bound(list.service);
    for (Batch batch; each != entries.end() && batch.add(each->first, each->second.address); ++each)
      page.addresses.emplace(each->first, each->second.address);
    if (each != entries.end()) page.next = each->first;
    return page;
  }

 private:
  // Unlike a counter, the index does not repeat after a restore from a backup.
  void record(const std::string& service, const std::string& address, const Context& context) {
    const std::uint64_t previous = std::exchange(revision, std::max(revision + 1, context.index));
    changes.push_back({revision, previous, service, address});
    if (changes.size() > changes_max) changes.pop_front();
  }
};
