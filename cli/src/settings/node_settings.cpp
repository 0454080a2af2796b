#include "settings/node_settings.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include "piccolo/config/quantities.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/small_file.hpp"

namespace piccolo::cli {
namespace {

std::uint16_t port_from(const std::string& text) {
  return static_cast<std::uint16_t>(parse_number(text, 0, 65535).value_or(0));
}

// What cannot work with a store, although each setting is valid by itself.
void check_store(const NodeOptions& options, const NodeSettings& settings) {
  if (settings.config.store.folder.empty()) {
    if (settings.config.store.tls.is_used()) {
      throw sim::UsageError(
          "[tls]: only a store uses TLS; add `directory` to [store], or --directory");
    }
    if (!options.client_port) return;
    throw sim::UsageError("--client-port: only a store has clients; add --directory DIR");
  }
  if (settings.threads != 1) {
    throw sim::UsageError(fmt::format(
        "--threads: a store member has one thread, not {}; omit the option", settings.threads));
  }
  if (settings.config.discovery.bind_port == 0) {
    throw sim::UsageError(
        "the members of a store must know its port, so bind_port cannot be 0; use one from 1 to "
        "65535");
  }
}

}  // namespace

std::string check_threads(const std::string& text) {
  if (parse_number(text, 1, threads_max)) return {};
  return fmt::format("{} is not a valid number of threads; use 1..{}", text, threads_max);
}

std::string check_host(const std::string& text) {
  // Text with a colon must be an IPv6 address. Other text must be valid in front of ":port".
  const bool valid = text.find(':') != std::string::npos ? Address::parse(text).has_value()
                                                         : HostPort::parse(text + ":1").has_value();
  if (valid) return {};
  return fmt::format(
      "{} is neither an address nor a host name; use one without port or brackets, such as "
      "127.0.0.1, :: or localhost",
      text);
}

std::string check_port(const std::string& text) {
  if (parse_number(text, 0, 65535)) return {};
  return fmt::format("{} is not a port; use 0..65535", text);
}

std::string check_peer(const std::string& text) {
  if (HostPort::parse(text)) return {};
  return fmt::format(
      "{} is not HOST:PORT; use a host name or an address and a port 1..65535, such as "
      "127.0.0.1:19920 or [::1]:19920",
      text);
}

std::string check_folder(const std::string& text) {
  return text.empty() ? "the path is empty; use a directory, such as data" : "";
}

std::string check_log_level(const std::string& text) {
  if (parse_log_level(text)) return {};
  return fmt::format("{} is not a log level; use trace, debug, info, warn, error or off", text);
}

std::string fit_open_files(NodeSettings& settings) {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return {};
  files.rlim_cur = files.rlim_max;
  if (::setrlimit(RLIMIT_NOFILE, &files) != 0)
    static_cast<void>(::getrlimit(RLIMIT_NOFILE, &files));
  // Descriptors for everything except accepted connections: standard streams and signals; a loop
  // and a listener per thread; a connection and a lookup per peer; the files and members of a
  // store. All rounded up.
  const rlim_t store = settings.config.store.folder.empty() ? 0 : 128;
  const rlim_t reserve =
      16 + 8 * settings.threads + 4 * settings.config.discovery.hosts.size() + store;
  const rlim_t left = files.rlim_cur > reserve ? files.rlim_cur - reserve : 0;
  const rlim_t most = std::max<rlim_t>(left / settings.threads, 1);
  std::uint32_t& connections_max = settings.config.limits.connections_max;
  if (connections_max <= most) return {};
  const std::uint32_t wanted = std::exchange(connections_max, static_cast<std::uint32_t>(most));
  return fmt::format(
      "connections_max reduced from {} to {}: this process may open only {} files (ulimit -n)",
      wanted, connections_max, files.rlim_cur);
}

NodeConfig load_config(const std::optional<std::string>& given, std::string& origin) {
  const std::string path = given.value_or(default_config_file);
  const auto text = read_small_file(path, "use a readable TOML file with --config");
  if (!text && given) {
    throw sim::UsageError(
        fmt::format("--config: no such file: {}; omit the option to use the defaults", path));
  }
  if (!text) {
    origin = fmt::format("No {} found, using built-in defaults", path);
    return {};
  }
  origin = fmt::format("Configuration read from {}", path);
  try {
    return parse_config(*text, path);
  } catch (const ConfigError& error) {
    throw sim::UsageError(error.what());
  }
}

NodeSettings load_settings(const NodeOptions& options) {
  NodeSettings settings;
  settings.config = load_config(options.config_file, settings.origin);
  DiscoveryConfig& discovery = settings.config.discovery;
  if (options.bind_host) discovery.bind_host = *options.bind_host;
  if (options.bind_port) discovery.bind_port = port_from(*options.bind_port);
  if (!options.peers.empty()) discovery.hosts = settings.config.groups = {};
  for (const std::string& peer : options.peers) discovery.hosts.push_back(*HostPort::parse(peer));
  if (options.threads)
    settings.threads = parse_number(*options.threads, 1, threads_max).value_or(1);
  if (options.log_level)
    settings.log_level = parse_log_level(*options.log_level).value_or(settings.log_level);
  StoreConfig& store = settings.config.store;
  if (options.folder) store.folder = *options.folder;
  if (options.client_port) store.client_port = port_from(*options.client_port);
  if (!store.folder.empty() && !settings.config.groups.empty())
    throw sim::UsageError(
        "[discovery]: a store needs the same members on each machine; list them in `hosts`, and "
        "remove `groups`");
  check_store(options, settings);
  return settings;
}

}  // namespace piccolo::cli
