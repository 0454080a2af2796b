#pragma once

// The values of the keys and flags that aim and limit random faults. Each error is one line that
// says how to fix the value.

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/sim/fault_profile.hpp"

namespace piccolo::sim {

inline constexpr std::string_view minority_word = "minority";
inline constexpr std::uint32_t limit_max = 1'000'000;  // of faults, and of hosts

// "leader,clients"
std::expected<std::vector<std::string>, std::string> parse_targets(std::string_view text);
// "2" or "minority"
std::expected<std::uint32_t, std::string> parse_hosts_max(std::string_view text);
// Sets the limits in "3", "power-loss=1" or "5,crash=2". Returns the error, if any.
std::optional<std::string> set_counts_max(std::string_view text, FaultProfile& profile);

void read_targets(const ConfigValue& value, FaultAim& aim);
void read_files(const ConfigValue& value, FaultAim& aim);
void read_probe(const ConfigValue& value, FaultAim& aim);
void read_lasts(const ConfigValue& value, KindProfile& profile);
void read_hosts_max(const ConfigValue& value, FaultProfile& profile);
void read_count_max(const ConfigValue& value, std::optional<std::uint32_t>& count_max);

// Reports the keys of `[faults.KIND]` that make no sense for this kind.
void check_keys_of_kind(const TomlValue& section, FaultKind kind, const KindProfile& profile,
                        Problems& problems);

}  // namespace piccolo::sim
