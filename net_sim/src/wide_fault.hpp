#pragma once

// A fault that hits many links, such as the isolation of a host. Links are only created when they
// are first used, so that a large world does not pay for all its pairs of hosts. Such a fault
// therefore changes the links that exist when it begins, and each further one when it is created.

#include <cstddef>
#include <functional>

#include "link.hpp"

namespace piccolo {

struct WideFault {
  bool covers(HostId from, HostId to) const {
    return from < hosts && to < hosts && from != to && selects(from, to);
  }

  std::function<bool(HostId from, HostId to)> selects;
  std::function<void(Link&)> begin;
  std::function<void(Link&)> end;
  bool cuts = false;      // whether `begin` cuts the link
  std::size_t hosts = 0;  // set when it begins; hosts that are added later are not affected
};

}  // namespace piccolo
