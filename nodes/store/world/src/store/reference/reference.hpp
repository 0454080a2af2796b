#pragma once

// What Redis answers to the commands of the workload, and what they change. The replies are for
// `reply_matches`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "store/reference/reference_data.hpp"

namespace piccolo::sim {

struct ReferenceRead {
  const ReferenceData& data;
  int protocol = 2;
  raft::Index after = 0;
  bool is_logged = false;  // as a part of a write, which sees the time of its entry
};

// In the latest entry of the data.
struct ReferenceWrite {
  ReferenceData& data;
  int protocol = 2;
  TimePoint sent_at;
  bool began_full = false;  // otherwise, the quota does not interrupt it
  // The store's own reply to the whole request, for where it has a choice. Call it at most once.
  std::function<std::string()> reply_of_referee = {};

  bool is_full() const noexcept { return began_full && data.is_full(); }
};

inline constexpr std::string_view out_of_memory = "OOM command not allowed";
// For SETRANGE: no string may be so long.
inline constexpr const char* offset_beyond_limit = "17000000";

bool is_reference_read(const CommandWords& words);
bool can_grow(const CommandWords& words);  // the quota can refuse it

std::string expect_read(const ReferenceRead& read, const CommandWords& words);
// Any command.
std::string expect_write(const ReferenceWrite& write, const CommandWords& words);

// Redis accepts only the text that it would write itself.
std::optional<std::int64_t> strict_integer(std::string_view text);

}  // namespace piccolo::sim
