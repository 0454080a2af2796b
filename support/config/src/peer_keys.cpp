#include "piccolo/config/detail/peer_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "piccolo/config/printable.hpp"

namespace piccolo::detail {
namespace {

constexpr Duration longest_wait = std::chrono::hours(24);

void read_hosts(const ConfigValue& value, std::vector<HostPort>& into) {
  if (value.value().type != TomlValue::Type::list) return value.wrong_type("a list of strings");
  for (const TomlValue& element : value.value().items) {
    if (element.type != TomlValue::Type::string) {
      value.problems().report(element.at,
                              fmt::format("`{}` must contain strings, not {}; {}", value.key(),
                                          with_article(element.type), value.for_example()));
      continue;
    }
    auto parsed = HostPort::parse(element.text);
    if (parsed) {
      into.push_back(*std::move(parsed));
    } else {
      value.problems().report(
          element.at, fmt::format("`{}` is not `host:port`; write a name or an address and a port "
                                  "from 1 to 65535, for example `10.0.0.1:19919` or `[::1]:19919`",
                                  printable(element.text)));
    }
  }
}

struct PeerKey {
  std::string_view section;
  std::string_view name;
  std::string_view example;
  void (*read)(const ConfigValue& value, PeerOptions& config);
};

constexpr std::array all_peer_keys{
    PeerKey{"discovery", "hosts", R"(["127.0.0.1:19919"])",
            [](const ConfigValue& value, PeerOptions& config) {
              read_hosts(value, config.discovery.hosts);
            }},
    PeerKey{
        "discovery", "groups", R"(["nodes.default.svc.cluster.local:19919"])",
        [](const ConfigValue& value, PeerOptions& config) { read_hosts(value, config.groups); }},
    PeerKey{"discovery", "bind_host", R"("127.0.0.1")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_host(value, config.discovery.bind_host);
            }},
    PeerKey{"discovery", "bind_port", "19919",
            [](const ConfigValue& value, PeerOptions& config) {
              value.integer(config.discovery.bind_port, 0, 65535);
            }},
    PeerKey{"timing", "retry", R"("2s")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_positive(value, config.timing.retry);
            }},
    PeerKey{"timing", "retry_max", R"("2s")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_positive(value, config.timing.retry_max);
            }},
    PeerKey{"timing", "retry_jitter_percent", "10",
            [](const ConfigValue& value, PeerOptions& config) {
              value.integer(config.timing.retry_jitter_percent, 0, 100);
            }},
    PeerKey{"timing", "hold", R"("5s")",
            [](const ConfigValue& value, PeerOptions& config) {
              value.duration(config.timing.hold, Duration::zero(), longest_wait, "0s to 24h");
            }},
    PeerKey{"timing", "connect_timeout", R"("5s")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_positive(value, config.timing.connect_timeout);
            }},
    PeerKey{"timing", "reply_timeout", R"("5s")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_positive(value, config.timing.reply_timeout);
            }},
    PeerKey{"timing", "idle_timeout", R"("30s")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_positive(value, config.timing.idle_timeout);
            }},
    PeerKey{"timing", "lookup_interval", R"("10s")",
            [](const ConfigValue& value, PeerOptions& config) {
              read_positive(value, config.lookup_interval);
            }},
};

}  // namespace

void read_host(const ConfigValue& value, std::string& into) {
  const std::string* const text = value.string();
  if (text == nullptr) return;
  // Text with a colon must be an IPv6 address. Other text must be valid in front of ":port".
  const bool valid = text->find(':') != std::string::npos
                         ? Address::parse(*text).has_value()
                         : HostPort::parse(*text + ":1").has_value();
  if (valid) {
    into = *text;
    return;
  }
  value.report(
      fmt::format("`{}` is neither an address nor a host name: `{}`; write it without "
                  "port and brackets, {}",
                  value.key(), printable(*text), value.for_example()));
}

void read_positive(const ConfigValue& value, Duration& into) {
  value.duration(into, Duration(1), longest_wait, "more than 0s, up to 24h");
}

bool is_peer_section(std::string_view name) noexcept {
  return name == "discovery" || name == "timing";
}

std::vector<KnownKey> peer_keys() {
  std::vector<KnownKey> known;
  known.reserve(all_peer_keys.size());
  for (const PeerKey& key : all_peer_keys) known.push_back({key.section, key.name});
  return known;
}

void read_peer_section(const TomlValue& section, std::span<const KnownKey> all_keys,
                       PeerOptions& options, Problems& problems) {
  if (!require_section(section, problems)) return;
  std::vector<std::string_view> names;
  for (const PeerKey& key : all_peer_keys) {
    if (key.section == section.key) names.push_back(key.name);
  }
  for (const TomlValue& entry : section.items) {
    const auto* const found = std::ranges::find_if(all_peer_keys, [&](const PeerKey& key) {
      return key.section == section.key && key.name == entry.key;
    });
    if (found != all_peer_keys.end()) {
      found->read(ConfigValue(entry, found->name, found->example, problems), options);
    } else if (!report_misplaced(entry, section.key, all_keys, problems)) {
      report_unknown(entry, "key", names, problems);
    }
  }
}

// If `retry_max` is not given, it is at least `retry`, so that one key is enough to slow down
// retries.
void check_retry_max(const TomlValue& root, TimingConfig& timing, Problems& problems) {
  if (timing.retry_max >= timing.retry) return;
  const TomlValue* const section = root.find("timing");
  const TomlValue* const given = section == nullptr ? nullptr : section->find("retry_max");
  if (given == nullptr) {
    timing.retry_max = timing.retry;
    return;
  }
  problems.report(
      given->at,
      fmt::format("`retry_max` is {}, less than `retry`, which is {}; raise `retry_max` or "
                  "lower `retry`",
                  format_duration(timing.retry_max), format_duration(timing.retry)));
}

}  // namespace piccolo::detail
