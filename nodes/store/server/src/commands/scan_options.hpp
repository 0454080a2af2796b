#pragma once

// The arguments that SCAN, HSCAN and ZSCAN have in common.

#include <cstdint>
#include <optional>
#include <string_view>

#include "keyspace/call.hpp"

namespace piccolo::store {

// For one command.
inline constexpr std::int64_t glob_steps_max = 20'000'000;

struct ScanOptions {
  std::uint64_t cursor = 0;
  std::string_view pattern = "*";
  std::int64_t count = 10;
  std::optional<std::string_view> type = {};  // only of SCAN
};

// From the cursor on, which is the argument `first`. Returns nothing after it has replied.
std::optional<ScanOptions> parse_scan_options(const Call& call, std::size_t first);

// Matches the names of one command.
class NameFilter {
 public:
  explicit NameFilter(std::string_view pattern) noexcept : pattern_(pattern) {}

  bool matches(std::string_view name) noexcept;
  // Counts the work. Returns false after it has replied that there was too much.
  bool finish(const Call& call) const;

 private:
  std::string_view pattern_;
  std::int64_t steps_left_ = glob_steps_max;
  bool is_too_slow_ = false;
};

}  // namespace piccolo::store
