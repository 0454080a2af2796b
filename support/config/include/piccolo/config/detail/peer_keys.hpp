#pragma once

// Reads the sections `[discovery]` and `[timing]` of a config.toml. Both `parse_peer_options` and
// the configuration of `piccolo node` use this, so the sections mean the same everywhere.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/core/peer_set.hpp"

namespace piccolo::detail {

bool is_peer_section(std::string_view name) noexcept;
std::vector<KnownKey> peer_keys();
// `all_keys` are those of the whole file, so that a key in the wrong section can be explained.
void read_peer_section(const TomlValue& section, std::span<const KnownKey> all_keys,
                       PeerOptions& options, Problems& problems);
// Call this after the sections have been read. If `retry_max` is not given, it is raised to
// `retry`.
void check_retry_max(const TomlValue& root, TimingConfig& timing, Problems& problems);

// Reads an address or a host name without a port.
void read_host(const ConfigValue& value, std::string& into);
// Reads a duration of more than 0 s and at most 24 h.
void read_positive(const ConfigValue& value, Duration& into);

}  // namespace piccolo::detail
