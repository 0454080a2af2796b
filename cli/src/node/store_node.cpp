#include "node/store_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <new>
#include <optional>
#include <string_view>
#include <system_error>

#include "node/node_failure.hpp"
#include "node/service_manager.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/node/store/store.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/memory_limit.hpp"
#include "settings/private_directory.hpp"
#include "settings/tls_files.hpp"

namespace piccolo::cli {
namespace {

struct Outcome {
  bool has_started = false;
  Result<void> result;
};

// With the log level `trace`, the log has all changes of the data. tests/posix reads these lines.
class ChangeLog final : public store::StoreObserver {
 public:
  explicit ChangeLog(Logger& log) noexcept : log_(log) {}

  void applied(const store::Applied& applied) override {
    log_.log(LogLevel::trace, "Applied entry {} of term {} with digest {}, data {}",
             applied.at.index, applied.at.term, applied.entry, applied.data);
  }
  void restored(raft::Position last_included, std::uint64_t data) override {
    log_.log(LogLevel::trace, "Restored the snapshot of entry {} of term {}, data {}",
             last_included.index, last_included.term, data);
  }

 private:
  Logger& log_;
};

Task<void> run_whole_store(Env& env, NodeConfig config, Outcome* outcome) {
  const auto ready = [&env, outcome](const Endpoint&) {
    outcome->has_started = true;
    if (const std::error_code error = notify_service_manager()) {
      env.log.warn("Cannot notify the service manager at `NOTIFY_SOCKET`: {}", in_words(error));
    }
  };
  ChangeLog changes(env.log);
  store::StoreObserver* const observer = env.log.enabled(LogLevel::trace) ? &changes : nullptr;
  const auto ended = co_await store::run_store(env, std::move(config), ready, observer);
  outcome->result = ended;
}

// What to do about a store that did not start.
std::string explain(const std::error_code& why, const NodeConfig& config) {
  const StoreConfig& store = config.store;
  if (why == Errc::tls_required) {
    return fmt::format(
        "other machines can reach the port for members, {}, so it needs TLS; `piccolo certs` "
        "creates the files. To run without TLS, or to upgrade a store that has none, add [tls] "
        "with `members = \"off\"` and `clients = \"off\"` to the configuration file. A later move "
        "to TLS needs no full stop",
        HostPort(config.discovery.bind_host, config.discovery.bind_port));
  }
  const std::uint16_t lowest_port =
      std::min({config.discovery.bind_port, store.client_port, store.http_port.value_or(UINT16_MAX),
                store.sentinel_port.value_or(UINT16_MAX)});
  if (why == std::errc::address_in_use || why == std::errc::address_not_available ||
      why == Errc::host_not_found || why == Errc::resolve_again ||
      (why == std::errc::permission_denied && lowest_port < 1024)) {
    const HostPort members(config.discovery.bind_host, config.discovery.bind_port);
    const HostPort clients(store.client_host, store.client_port);
    const HostPort http(store.http_host, store.http_port.value_or(0));
    std::string places = fmt::format("{} for members, or on {} for clients", members, clients);
    std::string keys = "`bind_host` and `bind_port`, `client_host` and `client_port`";
    if (store.http_port) {
      places += fmt::format(", or on {} for HTTP", http);
      keys += ", `http_host` and `http_port`";
    }
    if (store.sentinel_port) {
      places += fmt::format(", or on {} for Sentinel clients",
                            HostPort(store.client_host, *store.sentinel_port));
      keys += ", `sentinel_port`";
    }
    return fmt::format("cannot listen on {}: {}; use free ports and addresses of this machine ({})",
                       places, error_name(why), keys);
  }
  if (why == Errc::unknown_version) {
    return fmt::format(
        "this version cannot read the store data in `{}`: {} (see the log); use the version of "
        "Piccolo that wrote it, or a newer one",
        store.folder, error_name(why));
  }
  std::string_view advice = "make its files readable and writable";
  if (why == Errc::damaged_data) {
    advice =
        "if the store has other members, list them in `hosts`: the node then repairs itself. "
        "Otherwise, restore a backup, or this directory, with `piccolo restore`";
  } else if (why == std::errc::no_space_on_device) {
    advice = "free some space";
  }
  return fmt::format("cannot open the data in `{}`: {}; {}", store.folder, error_name(why), advice);
}

// Listening would fail like on a busy port, after which a service manager tries again forever.
void require_different_ports(const NodeConfig& config) {
  const StoreConfig& store = config.store;
  const auto require = [](const HostPort& one, const HostPort& other, std::string_view keys) {
    if (one.port == 0 || one != other) return;
    throw sim::UsageError(fmt::format("{} are both {}; use different ports", keys, one.port));
  };
  const HostPort members(config.discovery.bind_host, config.discovery.bind_port);
  const HostPort clients(store.client_host, store.client_port);
  const HostPort http(store.http_host, store.http_port.value_or(0));
  require(members, clients, "`bind_port` and `client_port`");
  require(members, http, "`bind_port` and `http_port`");
  require(clients, http, "`client_port` and `http_port`");
  const HostPort sentinel(store.client_host, store.sentinel_port.value_or(0));
  require(sentinel, members, "`sentinel_port` and `bind_port`");
  require(sentinel, clients, "`sentinel_port` and `client_port`");
  require(sentinel, http, "`sentinel_port` and `http_port`");
}

}  // namespace

int run_store_node(const NodeSettings& settings, const std::string& first_warning) {
  require_different_ports(settings.config);
  NodeConfig config = settings.config;
  const std::string memory = fit_memory(config.store, memory_limit());
  save_address_space();
  Outcome outcome;
  {
    std::optional<RealWorld> world;
    RealOptions real;
    real.log_level = settings.log_level;
    real.folder = settings.config.store.folder;
    try {
      world.emplace(real);
    } catch (const std::system_error& error) {
      return end_failed_start(error.code(),
                              fmt::format("{}; use a writable directory that no other node uses "
                                          "(`directory` in [store], or --directory)",
                                          error.what()));
    }
    TlsConfig& tls = config.store.tls;
    if (tls.is_used()) tls = with_checked_files(world->env(0), tls);
    world->env(0).log.info("{}", settings.origin);
    world->env(0).log.info("{}", memory);
    const std::string not_private = make_private(config.store.folder);
    if (!not_private.empty()) world->env(0).log.warn("{}", not_private);
    if (!first_warning.empty()) world->env(0).log.warn("{}", first_warning);
    world->start(0, [&](Env& env) { return run_whole_store(env, config, &outcome); });
    try {
      world->run();
    } catch (const std::bad_alloc&) {
      outcome.result = std::unexpected(std::make_error_code(std::errc::not_enough_memory));
    }
  }
  if (outcome.result || is_canceled(outcome.result.error())) return sim::exit_passed;
  const std::error_code why = outcome.result.error();
  if (why == Errc::foreign_data) {
    throw sim::UsageError(
        fmt::format("the data in `{}` belongs to another node or cluster (see the log); to make "
                    "this node a member, start it with an empty directory",
                    settings.config.store.folder));
  }
  // Snapshots and entries are also read after the start. Starting again would not repair them.
  const bool is_unreadable = why == Errc::damaged_data || why == Errc::unknown_version;
  if (is_unreadable || (!outcome.has_started && why != std::errc::io_error)) {
    return end_failed_start(why, explain(why, settings.config));
  }
  if (why == std::errc::not_enough_memory) {
    return end_for_restart("out of memory; give the node more, or lower `quota_bytes` in [store]");
  }
  return end_for_restart(
      fmt::format("the disk failed: {}; check the disk of `{}`, then restart the node",
                  error_name(why), settings.config.store.folder));
}

}  // namespace piccolo::cli
