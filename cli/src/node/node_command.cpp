#include "node/node_command.hpp"

#include <fmt/format.h>

#include <csignal>
#include <functional>
#include <memory>
#include <utility>

#include "node/node_failure.hpp"
#include "node/store_node.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/node/node.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "settings/node_settings.hpp"
#include "settings/small_file.hpp"

namespace piccolo::cli {
namespace {

using Bound = std::function<void(const Endpoint&)>;

Task<void> run_whole_node(Env& env, NodeConfig config, Bound bound, Result<void>* outcome) {
  const auto ended = co_await run_node(env, std::move(config), std::move(bound));
  *outcome = ended;
}

Task<void> serve_share(Env& env, RealWorld* world, unsigned loop, Endpoint local,
                       NodeConfig config) {
  auto listener = world->share_listener(loop, local);
  if (!listener) {
    env.log.error("Cannot share the port [{}]: {}", local.port, in_words(listener.error()));
    co_return;
  }
  co_await serve(env, std::move(*listener), std::move(config));
}

// When loop 0 has bound the port, the other loops also accept connections on it.
Bound serve_on_other_loops(RealWorld& world, const NodeConfig& config) {
  return [&world, config](const Endpoint& local) {
    for (unsigned loop = 1; loop < world.loops(); ++loop) {
      world.start(loop, [&world, config, local, loop](Env& env) {
        return serve_share(env, &world, loop, local, config);
      });
    }
  };
}

// SIGHUP waits until the settings say whether it stops this node. The other signals can still
// interrupt the reading of the configuration.
void hold_hangups() noexcept {
  sigset_t hangup;
  static_cast<void>(::sigemptyset(&hangup));
  static_cast<void>(::sigaddset(&hangup, SIGHUP));
  static_cast<void>(::pthread_sigmask(SIG_BLOCK, &hangup, nullptr));
}

int run_node_command(const NodeOptions& options) {
  hold_hangups();
  NodeSettings settings;
  try {
    settings = load_settings(options);
  } catch (const UnreadableFile& error) {
    return end_failed_start(error.why(), error.what());
  }
  hold_signals();
  const std::string fewer_connections = fit_open_files(settings);
  if (!settings.config.store.folder.empty()) {
    // The member takes the signal over once it runs. This covers its start and its end.
    static_cast<void>(std::signal(SIGHUP, SIG_IGN));
    return run_store_node(settings, fewer_connections);
  }
  const NodeConfig& config = settings.config;
  RealOptions real;
  real.threads = settings.threads;
  real.log_level = settings.log_level;
  RealWorld world(real);
  world.env(0).log.info("{}", settings.origin);
  if (!fewer_connections.empty()) world.env(0).log.warn("{}", fewer_connections);
  Result<void> outcome;
  world.start(0, [&](Env& env) {
    return run_whole_node(env, config, serve_on_other_loops(world, config), &outcome);
  });
  world.run();
  if (outcome || is_canceled(outcome.error())) return 0;
  const DiscoveryConfig& discovery = config.discovery;
  return end_failed_start(
      outcome.error(),
      fmt::format("cannot bind {}, port {}: {}; use an address of this machine and a free port "
                  "that you may bind (bind_host and bind_port, or --bind-host and --bind-port)",
                  discovery.bind_host, discovery.bind_port, error_name(outcome.error())));
}

}  // namespace

void add_node_command(args::Command& app, int& exit_code) {
  args::Command* const command =
      app.add_subcommand("node",
                         "Run an echo node or a store member on real sockets, as configured in "
                         "config.toml, until SIGINT or SIGTERM");
  const auto options = std::make_shared<NodeOptions>();
  const auto add = [&](const char* names, auto& value, const char* what, const char* type) {
    return command->add_option(names, value, what)->type_name(type);
  };
  add("-c,--config", options->config_file, "Configuration file; must exist if given here", "FILE")
      ->default_str(default_config_file);
  add("-t,--threads", options->threads, "Threads that accept connections, 1..256", "N")
      ->default_str("1")
      ->check(check_threads);
  add("--bind-host", options->bind_host, "Address or host name to listen on; overrides the file",
      "HOST")
      ->default_str("127.0.0.1")
      ->check(check_host);
  add("--bind-port", options->bind_port,
      "Port for other nodes, or 0 for any free port; overrides the file", "PORT")
      ->default_str("19919")
      ->check(check_port);
  add("--peer", options->peers, "Node to connect to; repeatable; replaces the hosts in the file",
      "HOST:PORT")
      ->default_str("none")
      ->allow_extra_args(false)
      ->check(check_peer);
  add("--directory", options->folder,
      "Run a store member with this data directory; overrides the file", "DIR")
      ->default_str("none")
      ->check(check_folder);
  add("--client-port", options->client_port,
      "Client port of the store, or 0 for any free port; overrides the file", "PORT")
      ->default_str("6379")
      ->check(check_port);
  add("--log-level", options->log_level,
      "Lowest level to log: trace, debug, info, warn, error or off", "LEVEL")
      ->default_str("info")
      ->check(check_log_level);
  command->add_old_option("--folder", "--directory");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([options, &exit_code] { exit_code = run_node_command(*options); });
}

}  // namespace piccolo::cli
