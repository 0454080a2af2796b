#include "piccolo/consensus/detail/snapshot_names.hpp"

#include <fmt/format.h>

#include <charconv>

namespace piccolo::store {

std::string snapshot_path(raft::Index last_included) {
  return fmt::format("{}/{:020}", snapshots_folder, last_included);
}

std::optional<raft::Index> snapshot_in(std::string_view name) noexcept {
  raft::Index index = 0;
  const char* const end = name.data() + name.size();
  const auto [parsed, error] = std::from_chars(name.data(), end, index);
  if (error != std::errc() || parsed != end) return std::nullopt;
  return index;
}

}  // namespace piccolo::store
