#pragma once

// How the fencing numbers of a restored or new store get past those of the old one.

#include <cstdint>
#include <string>
#include <string_view>

#include "keyspace/records.hpp"

namespace piccolo::store {

// The effect of a `revision_jump` record.
void jump_revision(Counters& counters, std::uint64_t lowest) noexcept;

// If no revision was given out yet, they begin at the clock. `wall_ms`: the time since 1970.
void begin_revisions(Counters& counters, std::int64_t wall_ms) noexcept;

// Reads the slices of a backup, and makes one to put after them.
class RevisionJump {
 public:
  void read(std::string_view slice) noexcept;
  // `wall_ms`: the present time since 1970.
  std::string slice(std::int64_t wall_ms) const;
  // Returns why the numbers after that slice could repeat, or an empty string.
  std::string complaint_about_clock(std::int64_t wall_ms) const;

 private:
  Counters counters_;
};

}  // namespace piccolo::store
