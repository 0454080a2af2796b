// The real program.

#include <CLI/CLI.hpp>
#include <iostream>

#include "gateway.hpp"
#include "piccolo/config.hpp"
#include "piccolo/real.hpp"

using namespace piccolo;

namespace {

Endpoint endpoint_of(const std::string& text) {
  const Result<Endpoint> address = Endpoint::parse(text);
  if (!address) throw std::runtime_error("`" + text + "` is not an address such as 127.0.0.1:8000");
  return *address;
}

}  // namespace

int main(int argc, char** argv) try {
  hold_signals();
  std::string config = "config.toml";
  std::string host = "127.0.0.1";
  std::string authority = "tls/ca.crt";
  std::string identity;
  std::string directory;
  std::string web;
  std::string metrics;
  CLI::App app("A node of a publish/subscribe gateway; SIGHUP reloads its certificates");
  app.option_defaults()->always_capture_default();
  app.add_option("--config", config, "The file with [discovery] and [timing]");
  app.add_option("--host", host, "The name or address by which the others reach this node");
  app.add_option("--ca", authority, "The certificate of the authority");
  app.add_option("--identity", identity, "NAME, for NAME.crt and NAME.key")->required();
  app.add_option("--directory", directory, "Where it keeps the topics")->required();
  app.add_option("--web", web, "Serve the WebSocket at this ADDRESS:PORT")->required();
  app.add_option("--metrics", metrics, "Serve /metrics at this ADDRESS:PORT");
  CLI11_PARSE(app, argc, argv);

  Settings settings;
  settings.peers = read_peer_options(config);
  settings.own_host = host;
  settings.web = endpoint_of(web);
  if (!metrics.empty()) settings.metrics = endpoint_of(metrics);
  settings.read_identity = [=] {
    return tls::read_identity(authority, identity + ".crt", identity + ".key");
  };

  RealWorld world({.name = "gateway", .directory = directory});
  world.start(0, [&](Env& env) { return run_gateway(env, settings); });
  world.run();
} catch (const std::exception& error) {
  std::cerr << "gateway: " << error.what() << "\n";
  return 1;
}
