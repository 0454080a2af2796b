#include "piccolo/node/config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/config/config_reader.hpp"
#include "piccolo/config/detail/peer_keys.hpp"
#include "piccolo/config/old_keys.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo {
namespace {

using detail::read_host;
using detail::read_positive;

void read_passwords(const ConfigValue& value, StoreConfig& into) {
  if (value.value().type != TomlValue::Type::list) {
    if (const std::string* const text = value.string("a string or a list of strings"))
      into.password = *text;
    return;
  }
  const std::vector<TomlValue>& items = value.value().items;
  const auto is_password = [](const TomlValue& each) {
    return each.type == TomlValue::Type::string && !each.text.empty();
  };
  if (items.empty() || !std::ranges::all_of(items, is_password)) {
    return value.report(
        R"(a list of passwords needs at least one, and no empty ones; write `password = ["new", "old"]`)");
  }
  into.password = items.front().text;
  for (const TomlValue& each : std::span(items).subspan(1))
    into.other_passwords.push_back(each.text);
}

// Sentinel's events separate their fields by spaces.
void read_word(const ConfigValue& value, std::string& into) {
  const std::string* const text = value.string();
  if (text == nullptr) return;
  const auto is_visible = [](char letter) { return letter > ' ' && letter <= '~'; };
  if (!text->empty() && text->size() <= 256 && std::ranges::all_of(*text, is_visible)) {
    into = *text;
    return;
  }
  value.report(fmt::format("`{}` cannot be `{}`; use 1 to 256 ASCII characters without spaces, {}",
                           value.key(), printable(*text), value.for_example()));
}

void read_tls_use(const ConfigValue& value, TlsUse& into) {
  const std::string* const text = value.string();
  if (text == nullptr) return;
  constexpr std::array<std::string_view, 3> names{"off", "optional", "required"};
  const auto* const found = std::ranges::find(names, *text);
  if (found == names.end()) {
    return value.report(fmt::format(R"(`{}` cannot be `{}`; use "required", "optional" or "off")",
                                    value.key(), printable(*text)));
  }
  into = static_cast<TlsUse>(found - names.begin());
}

struct Key {
  std::string_view section;
  std::string_view name;
  std::string_view example;
  void (*read)(const ConfigValue& value, NodeConfig& config);
};

constexpr std::int64_t mebibytes_16 = 16 << 20;

// The keys of a configuration, apart from those of `[discovery]` and `[timing]`.
constexpr std::array keys{
    Key{"limits", "message_bytes", "4",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.limits.message_bytes, 1, mebibytes_16);
        }},
    Key{"limits", "messages", "1",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.limits.messages, 1, 1'000'000);
        }},
    Key{"limits", "buffer_bytes", "4096",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.limits.buffer_bytes, 1, mebibytes_16);
        }},
    Key{"limits", "connections_max", "1024",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.limits.connections_max, 1, 1'000'000);
        }},
    Key{"store", "directory", R"("/var/lib/piccolo")",
        [](const ConfigValue& value, NodeConfig& config) { value.path(config.store.folder); }},
    Key{"store", "client_host", R"("127.0.0.1")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_host(value, config.store.client_host);
        }},
    Key{"store", "client_port", "6379",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.client_port, 0, 65535);
        }},
    Key{"store", "http_host", R"("127.0.0.1")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_host(value, config.store.http_host);
        }},
    Key{"store", "http_port", "9919",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.http_port.emplace(), 0, 65535);
        }},
    Key{"store", "sentinel_name", R"("billing-locks")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_word(value, config.store.sentinel_name);
        }},
    Key{"store", "sentinel_port", "26379",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.sentinel_port.emplace(), 0, 65535);
        }},
    Key{"store", "cluster_redirects", "true",
        [](const ConfigValue& value, NodeConfig& config) {
          value.boolean(config.store.cluster_redirects);
        }},
    Key{"store", "announce_host", R"("db1.example.com")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_host(value, config.store.announce_host);
        }},
    Key{"store", "announce_client_port", "6379",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.announce_client_port, 1, 65535);
        }},
    Key{"store", "announce_sentinel_port", "26379",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.announce_sentinel_port, 1, 65535);
        }},
    Key{"store", "password", R"("correct horse")",
        [](const ConfigValue& value, NodeConfig& config) { read_passwords(value, config.store); }},
    Key{"store", "heartbeat", R"("50ms")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_positive(value, config.store.heartbeat);
        }},
    Key{"store", "leader_timeout", R"("500ms")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_positive(value, config.store.leader_timeout);
        }},
    Key{"store", "request_timeout", R"("4s")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_positive(value, config.store.request_timeout);
        }},
    Key{"store", "login_timeout", R"("10s")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_positive(value, config.store.login_timeout);
        }},
    Key{"store", "client_buffer_bytes", "536870912",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.client_buffer_bytes, 1 << 20, std::int64_t{1} << 40U);
        }},
    Key{"store", "log_bytes", "16777216",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.log_bytes, 1, std::int64_t{1} << 40U);
        }},
    Key{"store", "quota_bytes", "1073741824",
        [](const ConfigValue& value, NodeConfig& config) {
          value.integer(config.store.quota_bytes, 0, std::int64_t{1} << 50U);
        }},
    Key{"tls", "ca", R"("/etc/piccolo-tls/ca.crt")",
        [](const ConfigValue& value, NodeConfig& config) {
          value.path(config.store.tls.authority);
        }},
    Key{"tls", "certificate", R"("/etc/piccolo-tls/member.crt")",
        [](const ConfigValue& value, NodeConfig& config) {
          value.path(config.store.tls.certificate);
        }},
    Key{"tls", "key", R"("/etc/piccolo-tls/member.key")",
        [](const ConfigValue& value, NodeConfig& config) { value.path(config.store.tls.key); }},
    Key{"tls", "members", R"("required")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_tls_use(value, config.store.tls.members);
        }},
    Key{"tls", "clients", R"("required")",
        [](const ConfigValue& value, NodeConfig& config) {
          read_tls_use(value, config.store.tls.clients);
        }},
    Key{"tls", "client_certificates", "true",
        [](const ConfigValue& value, NodeConfig& config) {
          value.boolean(config.store.tls.client_certificates);
        }},
};

constexpr std::array<std::string_view, 5> sections{"discovery", "timing", "limits", "store", "tls"};

constexpr std::array old_keys{OldKey{{"store", "folder"}, "directory"},
                              OldKey{{"tls", "authority"}, "ca"}};

std::vector<KnownKey> known_keys() {
  std::vector<KnownKey> known = detail::peer_keys();
  for (const Key& key : keys) known.push_back({key.section, key.name});
  for (const OldKey& key : old_keys) known.push_back(key.old);
  return known;
}

void report_unknown_section(const TomlValue& entry, Problems& problems) {
  if (!entry.is_section() && report_misplaced(entry, "", known_keys(), problems)) return;
  report_unknown(entry, "section", sections, problems);
}

void report_unknown_key(const TomlValue& entry, std::string_view section, Problems& problems) {
  if (report_misplaced(entry, section, known_keys(), problems)) return;
  std::vector<std::string_view> known;
  for (const Key& key : keys) {
    if (key.section == section) known.push_back(key.name);
  }
  report_unknown(entry, "key", known, problems);
}

void read_section(const TomlValue& section, NodeConfig& config, Problems& problems) {
  for (const TomlValue& entry : section.items) {
    const auto* const found = std::ranges::find_if(
        keys, [&](const Key& key) { return key.section == section.key && key.name == entry.key; });
    if (found == keys.end()) {
      report_unknown_key(entry, section.key, problems);
    } else {
      found->read(ConfigValue(entry, found->name, found->example, problems), config);
    }
  }
}

void check_heartbeat(const TomlValue& root, const NodeConfig& config, Problems& problems) {
  const StoreConfig& store = config.store;
  if (2 * store.heartbeat <= store.leader_timeout) return;
  const TomlValue& section = *root.find("store");
  const TomlValue* const timeout = section.find("leader_timeout");
  problems.report(
      (timeout != nullptr ? timeout : section.find("heartbeat"))->at,
      fmt::format("`leader_timeout` is {}, less than twice the `heartbeat`, which is {}; raise "
                  "`leader_timeout` or lower `heartbeat`",
                  format_duration(store.leader_timeout), format_duration(store.heartbeat)));
}

// Other machines can reach an address that is not loopback.
void check_password(const TomlValue& root, const NodeConfig& config, Problems& problems) {
  const StoreConfig& store = config.store;
  const auto address = Address::parse(store.client_host);
  const bool is_local = address ? address->is_loopback() : store.client_host == "localhost";
  if (is_local || !store.password.empty() || store.tls.client_certificates) return;
  const TomlValue* const given = root.find("store")->find("client_host");
  problems.report(given->at, fmt::format("other machines can connect to `client_host`, `{}`; set "
                                         "`password` in `[store]` to a long random text, or use "
                                         "`127.0.0.1`",
                                         store.client_host));
}

void check_announced(const TomlValue& root, const StoreConfig& store, Problems& problems) {
  const Result<Address> address = Address::parse(store.announce_host);
  if (address && address->is_unspecified()) {
    problems.report(
        root.find("store")->find("announce_host")->at,
        "clients cannot connect to this `announce_host`; use an address or a name of this machine");
  }
  if (store.announce_sentinel_port != 0 && !store.sentinel_port) {
    problems.report(
        root.find("store")->find("announce_sentinel_port")->at,
        "`announce_sentinel_port` needs a `sentinel_port`; add that, or remove this key");
  }
}

void check_tls(const TomlValue& root, const TlsConfig& tls, Problems& problems) {
  const TomlValue* const section = root.find("tls");
  if (section == nullptr || !section->is_section()) return;
  if (tls.client_certificates && tls.clients != TlsUse::required) {
    problems.report(section->find("client_certificates")->at,
                    "a client without TLS has no certificate; use `clients = \"required\"`, or "
                    "remove `client_certificates`");
  }
  // A misspelled key has been reported, and is the better explanation.
  if (!tls.is_used() || problems.first("")) return;
  const auto require = [&](std::string_view name, const std::string& path) {
    if (!path.empty()) return;
    problems.report(section->at,
                    fmt::format("`[tls]` needs a file as `{}`; `piccolo certs` creates the files "
                                "and prints these lines. To run without TLS, set both `members` "
                                "and `clients` to \"off\"",
                                name));
  };
  if (tls.members != TlsUse::off || tls.client_certificates) require("ca", tls.authority);
  require("certificate", tls.certificate);
  require("key", tls.key);
}

void raise(const Problems& problems, std::string_view source_name) {
  if (const auto first = problems.first(source_name)) throw ConfigError(*first);
}

}  // namespace

NodeConfig parse_config(std::string_view text, std::string_view source_name) {
  NodeConfig config;
  PeerOptions peers;
  Problems problems;
  auto root = parse_toml(text);
  if (!root) {
    problems.report(root.error().at, root.error().what);
    raise(problems, source_name);
    return config;
  }
  rename_old_keys(*root, old_keys, problems);
  TlsConfig& tls = config.store.tls;
  tls.is_explicit = root->find("tls") != nullptr;
  if (tls.is_explicit) tls.members = tls.clients = TlsUse::required;
  for (const TomlValue& entry : root->items) {
    if (std::ranges::find(sections, entry.key) == sections.end()) {
      report_unknown_section(entry, problems);
    } else if (detail::is_peer_section(entry.key)) {
      detail::read_peer_section(entry, known_keys(), peers, problems);
    } else if (require_section(entry, problems)) {
      read_section(entry, config, problems);
    }
  }
  detail::check_retry_max(*root, peers.timing, problems);
  config.discovery = std::move(peers.discovery);
  config.timing = peers.timing;
  config.groups = std::move(peers.groups);
  config.lookup_interval = peers.lookup_interval;
  check_heartbeat(*root, config, problems);
  check_password(*root, config, problems);
  check_announced(*root, config.store, problems);
  check_tls(*root, tls, problems);
  raise(problems, source_name);
  return config;
}

// The longest round of the task for one peer:
//   connect_timeout + messages * reply_timeout + hold + reply_timeout + retry_max
// that is, connecting; each message and its echo; holding; waiting for the peer to close its
// direction after `shutdown_send`; the wait before the next attempt. After a failed step, only that
// wait follows, so no round is longer. From any moment in a round, the next attempt starts within
// the time of one round. Names of hosts are resolved first, which takes up to another
// `connect_timeout`.
Duration longest_cycle(const NodeConfig& config) noexcept {
  const TimingConfig& timing = config.timing;
  std::int64_t replies = 0;
  const std::int64_t waits = std::int64_t{config.limits.messages} + 1;
  if (__builtin_mul_overflow(timing.reply_timeout.count(), waits, &replies)) {
    return Duration::max();
  }
  const auto& hosts = config.discovery.hosts;
  const bool lookups = std::any_of(hosts.begin(), hosts.end(), [](const HostPort& host) {
    return !Address::parse(host.host).has_value();
  });
  TimePoint end{Duration(replies)};
  if (lookups) end = saturating_add(end, timing.connect_timeout);
  for (const Duration part : {timing.connect_timeout, timing.hold, timing.retry_max}) {
    end = saturating_add(end, part);
  }
  return end.time_since_epoch();
}

}  // namespace piccolo
