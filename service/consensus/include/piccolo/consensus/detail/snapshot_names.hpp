#pragma once

// The names of snapshots on disk. A snapshot gets its final name, which has the index of its last
// entry, when it is durable. The newest one counts.

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/node/raft/entry.hpp"

namespace piccolo::store {

inline constexpr std::string_view snapshots_folder = "snapshots";

std::string snapshot_path(raft::Index last_included);
// Empty for other files.
std::optional<raft::Index> snapshot_in(std::string_view name) noexcept;

}  // namespace piccolo::store
