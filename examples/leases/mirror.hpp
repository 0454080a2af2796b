#pragma once

// A client's copy of the registry. It follows the registry's changes, and notices if some are
// missing. The client must then list all entries, and pass them to `replace`.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "registry.hpp"

struct Mirror {
  // Called for each change, and for each difference that `replace` finds.
  std::function<void(const Change&)> on_change;
  std::uint64_t revision = 0;
  std::map<std::string, std::string> addresses = {};  // by service

  // Skips the changes that it already has. Returns false if some before these are missing.
  [[nodiscard]] bool apply(const std::vector<Change>& changes) {
    for (const Change& change : changes) {
      if (change.revision <= revision) continue;
      if (change.previous != revision) return false;
      revision = change.revision;
      if (change.address.empty()) {
        addresses.erase(change.service);
      } else {
        addresses[change.service] = change.address;
      }
      on_change(change);
    }
    return true;
  }

  // `all` has all pages of a listing. Its later pages can be newer than its revision. That is
  // harmless, because applying a change a second time leads to the same entry.
  void replace(Page all) {
    const std::uint64_t previous = std::exchange(revision, all.revision);
    const auto old = std::exchange(addresses, std::move(all.addresses));
    for (const auto& [service, address] : old) {
      if (!addresses.contains(service)) on_change({revision, previous, service, ""});
    }
    for (const auto& [service, address] : addresses) {
      if (!old.contains(service) || old.at(service) != address)
        on_change({revision, previous, service, address});
    }
  }
};
