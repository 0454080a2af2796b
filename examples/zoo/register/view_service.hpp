#pragma once

// Selects the primary and its backup, which together are a view. Servers that do not ping it for
// some time are considered dead. A new view only starts after the primary of the current one has
// reported that its backup has all data, so one of the two can always continue (MIT course 6.824,
// lab 2). The service has no replica. While it is down, no server can take over.

#include <cstdint>

#include "piccolo/piccolo.hpp"
#include "register/workload.hpp"
#include "rpc.hpp"

namespace piccolo::zoo {

inline constexpr std::uint64_t nobody = 0;  // servers are numbered from 1

struct View {
  std::uint64_t number = 0;
  std::uint64_t primary = nobody;
  std::uint64_t backup = nobody;
};

enum ViewMessage : std::uint64_t {
  ping = servers_own,  // server, number of the view in which it is ready to serve as the primary
  view,                // number, primary, backup
  views_own,
};

inline constexpr Duration ping_interval = std::chrono::milliseconds(250);

// Survives the end of the process and a power loss: an assignment is a write to disk.
struct ViewDisk {
  View view;
  bool ready = false;  // whether its primary has reported this
};

Task<void> view_service(Env& env, Endpoint at, std::uint64_t servers, ViewDisk* disk);

}  // namespace piccolo::zoo
