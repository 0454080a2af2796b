#include "piccolo/node/store/store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "monitoring/http_port.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/reload_signal.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/store/client_port.hpp"
#include "piccolo/node/store/tls.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {
namespace {

struct Listeners {
  Listener members;
  Listener clients;
  std::optional<Listener> http;
  std::optional<Listener> sentinel;
};

Task<Result<Listeners>> listen_at_all(Env& env, const NodeConfig& config) {
  using consensus::Reach;
  const StoreConfig& store = config.store;
  Listeners all;
  // The password protects only the port for clients.
  const Reach reach = store.tls.members != TlsUse::off || store.tls.is_explicit
                          ? Reach::anyone
                          : Reach::this_machine;
  const HostPort for_members(config.discovery.bind_host, config.discovery.bind_port);
  Result<Listener> next = co_await consensus::listen_at(env, for_members, "members", reach);
  if (!next) co_return failure(next.error());
  all.members = std::move(*next);
  const HostPort for_clients(store.client_host, store.client_port);
  next = co_await consensus::listen_at(env, for_clients, "clients", Reach::anyone);
  if (!next) co_return failure(next.error());
  all.clients = std::move(*next);
  if (store.http_port) {
    const HostPort for_http(store.http_host, *store.http_port);
    next = co_await consensus::listen_at(env, for_http, "HTTP", Reach::anyone);
    if (!next) co_return failure(next.error());
    all.http = std::move(*next);
  }
  if (store.sentinel_port) {
    const HostPort for_discovery(store.client_host, *store.sentinel_port);
    next = co_await consensus::listen_at(env, for_discovery, "Sentinel clients", Reach::anyone);
    if (!next) co_return failure(next.error());
    all.sentinel = std::move(*next);
  }
  co_return all;
}

// A name stays a name, because that is what the certificate is for.
Hello::Announced announced_of(const StoreConfig& store, const Listeners& ports) {
  Hello::Announced announced{store.announce_host.empty() ? store.client_host : store.announce_host,
                             store.announce_client_port, store.announce_sentinel_port};
  if (ports.sentinel && announced.sentinel_port == 0) {
    announced.sentinel_port = ports.sentinel->local_endpoint().port;
  }
  return announced;
}

// Anybody can use it, so it gets little memory.
ClientOptions for_sentinel_port(ClientOptions options) {
  options.is_sentinel = true;
  options.counters = nullptr;
  options.limits = {16 << 10, 32};
  options.backlog_bytes = 0;
  options.buffer_bytes = std::size_t{1} << 20U;
  return options;
}

Result<void> start_tls(Env& env, Tls& tls, const Endpoint& members) {
  const TlsConfig& config = tls.config();
  // `optional` is only meant for the move to TLS, whose last step is easy to forget.
  if (config.members == TlsUse::optional && !members.address.canonical().is_loopback()) {
    env.log.warn(
        "Members can connect without TLS: whoever can reach {} can read and change all data; set "
        "`members = \"required\"` when all members have certificates",
        members);
  }
  if (!config.is_used()) return {};
  const auto loaded = tls.load();
  if (loaded) return {};
  env.log.error("{}", loaded.error());
  return failure(std::errc::invalid_argument);
}

// Tools send SIGHUP after they have renewed certificates, which a member reloads by itself.
Task<void> answer_hangups(Env& env, ReloadSignal hangups) {
  for (;;) {
    const Result<void> signaled = co_await hangups.wait();
    if (!signaled) co_return;
    env.log.info(
        "A store member reloads only its TLS files, whenever they change. To apply a new "
        "configuration, restart it");
  }
}

Task<Result<void>> run_with_files(Env& env, NodeConfig config,
                                  std::function<void(const Endpoint&)> ready,
                                  StoreObserver* observer, ProtocolVersions versions) {
  const ReloadSignal hangups(env);  // before the first wait, so that SIGHUP never stops the member
  DiscoveryConfig& discovery = config.discovery;
  const HostPort here(discovery.bind_host, discovery.bind_port);
  if (discovery.hosts.empty()) discovery.hosts.push_back(here);
  Result<Listeners> ports = co_await listen_at_all(env, config);
  if (!ports) co_return failure(ports.error());
  const Endpoint client_endpoint = ports->clients.local_endpoint();

  Tls tls(env, config.store.tls);
  const Result<void> secured = start_tls(env, tls, ports->members.local_endpoint());
  if (!secured) co_return secured;
  const bool is_listed =
      discovery.hosts.size() > 1 && std::ranges::count(discovery.hosts, here) > 0;
  if (is_listed && config.store.tls.members != TlsUse::off) tls.expect_host(here.host);

  Replica replica(env, config, tls, fmt::format("{}", client_endpoint),
                  announced_of(config.store, *ports), observer, versions);
  const Result<void> opened = co_await replica.open();
  if (!opened) co_return opened;
  if (ready) ready(client_endpoint);

  ClientOptions options;
  options.connections_max = config.limits.connections_max;
  options.password = config.store.password;
  options.other_passwords = config.store.other_passwords;
  options.login_timeout = config.store.login_timeout;
  options.limits.bytes = config.store.request_bytes;
  options.sentinel_name = config.store.sentinel_name;
  options.cluster_redirects = config.store.cluster_redirects;
  options.buffer_bytes = config.store.client_buffer_bytes;
  if (config.store.tls.clients != TlsUse::off) options.tls = &tls;
  options.counters = &replica.client_counters();
  Scope tasks(env.executor);
  Scope clients(env.executor);
  clients.spawn(serve_clients(env, std::move(ports->clients), replica, options));
  if (ports->sentinel)
    tasks.spawn(
        serve_clients(env, std::move(*ports->sentinel), replica, for_sentinel_port(options)));
  if (ports->http) {
    tasks.spawn(
        serve_http(env, std::move(*ports->http), replica, [&replica] { return replica.status(); }));
  }
  tasks.spawn(replica.driver().run(std::move(ports->members)));
  if (config.store.tls.is_used()) tasks.spawn(tls.watch_files());
  tasks.spawn(answer_hangups(env, hangups));
  const Result<void> outcome = co_await replica.driver().wait_for_end(&tasks);
  clients.cancel();  // first, so that the replica still learns the fate of their forwarded writes
  co_await clients.join();
  tasks.cancel();
  co_await tasks.join();
  co_return outcome;
}

}  // namespace

Task<Result<void>> run_store(Env& env, NodeConfig config,
                             std::function<void(const Endpoint&)> ready, StoreObserver* observer,
                             ProtocolVersions versions) {
  const bool can_repair = config.discovery.hosts.size() > 1;
  const Duration leader_timeout = config.store.leader_timeout;
  return consensus::run_with_repairs(
      env, can_repair, leader_timeout,
      [&env, config = std::move(config), ready = std::move(ready), observer, versions] {
        return run_with_files(env, config, ready, observer, versions);
      });
}

}  // namespace piccolo::store
