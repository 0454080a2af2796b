#pragma once

// A map on a primary and its backup, which are selected by a view service. The primary answers a
// client only after the backup of its view has confirmed all data on which the answer depends. This
// also applies to reads. A backup that has become the primary does not confirm, so a replaced
// primary cannot answer. The map is small, so each copy contains all of it.

#include <array>
#include <cstdint>
#include <vector>

#include "piccolo/piccolo.hpp"
#include "register/view_service.hpp"
#include "register/workload.hpp"

namespace piccolo::zoo {

enum class PrimaryMistake : std::uint8_t {
  none,
  reads_alone,    // a read does not wait for the backup
  goes_on_alone,  // treats a backup that does not confirm as dead
  answers_early,  // never waits for the backup, which gets new data a little later
};

// Survives the end of the process and a power loss: an assignment is a write to disk.
struct ServerDisk {
  View view;                    // the newest one that it knows
  std::uint64_t copied_in = 0;  // the view in which the primary last sent the map
  std::uint64_t version = 0;    // of the map
  std::array<std::uint64_t, map_keys> values{};
};

struct ServerConfig {
  std::vector<Endpoint> servers;  // counted from 1
  Endpoint views;
  std::uint64_t self = nobody;
  ServerDisk* disk = nullptr;
  PrimaryMistake mistake = PrimaryMistake::none;
};

Task<void> map_server(Env& env, ServerConfig config);

}  // namespace piccolo::zoo
