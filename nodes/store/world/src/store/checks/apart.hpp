#pragma once

// Checks the data in a snapshot of the store, within `check_apart`.

#include <cstdint>
#include <string>

#include "piccolo/consensus/world/apart.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::sim {

// Loads the snapshot of opened files. `data` is the digest that it must have. In a restored
// store, that is before the last slice, which must raise all fencing numbers.
Task<std::string> check_snapshot_data(store::ServerFiles* files, std::uint64_t data,
                                      bool is_restored = false);

}  // namespace piccolo::sim
