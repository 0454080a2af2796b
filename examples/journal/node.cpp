// The real program: `serve` runs a node, and `submit` is a client.

#include <CLI/CLI.hpp>
#include <iostream>

#include "journal.hpp"
#include "piccolo/config.hpp"
#include "piccolo/real.hpp"
#include "piccolo/rpc.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

struct Arguments {
  tls::Identity read_identity() const {
    return tls::read_identity(authority, identity + ".crt", identity + ".key");
  }

  std::string authority = "tls/ca.crt";
  std::string identity;

  std::string config = "config.toml";
  std::string directory;
  std::string metrics;
  bool is_primary = false;

  std::string primary;
  Submit request;
};

template <class Address>
Address parsed(const std::string& text) {
  const Result<Address> address = Address::parse(text);
  if (!address) throw std::runtime_error("`" + text + "` is not an address such as 127.0.0.1:7000");
  return *address;
}

Task<void> serve(Env& env, const Arguments& arguments) {
  Settings settings;
  settings.is_primary = arguments.is_primary;
  settings.peers = read_peer_options(arguments.config);
  if (!arguments.metrics.empty()) settings.metrics = parsed<Endpoint>(arguments.metrics);
  settings.read_identity = [arguments] { return arguments.read_identity(); };
  co_await run_journal(env, settings);
}

Task<void> submit(Env& env, const Arguments& arguments) {
  tls::Tls tls(env, arguments.read_identity());
  const auto address = parsed<HostPort>(arguments.primary);
  rpc::Client primary(env, address, tls.connector(address.host));
  Scope scope(env.executor);
  scope.spawn(primary.run());
  const Result<std::uint64_t> number = co_await primary.call(arguments.request, 10s);
  scope.cancel();
  co_await scope.join();
  if (!number) throw std::runtime_error("not confirmed: " + error_name(number.error()));
  std::cout << "record " << *number << "\n";
}

void add_commands(CLI::App& app, Arguments& arguments) {
  app.require_subcommand(1);
  app.option_defaults()->always_capture_default();

  CLI::App* const node = app.add_subcommand("serve", "Run a node; SIGHUP reloads its certificates");
  node->add_option("--config", arguments.config, "The file with [discovery] and [timing]");
  node->add_option("--directory", arguments.directory, "Where it keeps its records")->required();
  node->add_flag("--primary", arguments.is_primary, "Be the primary; exactly one node must be");
  node->add_option("--metrics", arguments.metrics, "Serve /metrics at this ADDRESS:PORT");

  CLI::App* const client = app.add_subcommand("submit", "Store a text, and print its number");
  client->add_option("--to", arguments.primary, "The HOST:PORT of the primary")->required();
  client->add_option("--id", arguments.request.id, "Use the same one for a retry")->required();
  client->add_option("text", arguments.request.text, "The text")->required();

  for (CLI::App* const each : {node, client}) {
    each->add_option("--ca", arguments.authority, "The certificate of the authority");
    each->add_option("--identity", arguments.identity, "NAME, for NAME.crt and NAME.key")
        ->required();
  }
}

}  // namespace

int main(int argc, char** argv) try {
  hold_signals();
  Arguments arguments;
  CLI::App app("A replicated journal");
  add_commands(app, arguments);
  CLI11_PARSE(app, argc, argv);

  const auto command = app.got_subcommand("serve") ? &serve : &submit;
  RealWorld world({.name = "journal", .directory = arguments.directory});
  world.start(0, [&](Env& env) { return command(env, arguments); });
  world.run();
} catch (const std::exception& error) {
  std::cerr << "journal: " << error.what() << "\n";
  return 1;
}
