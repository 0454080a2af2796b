// The real program. It reads CERT.crt, CERT.key and tls/ca.crt, which `piccolo certs` creates.

#include <iostream>

#include "journal.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_real/real_world.hpp"

using namespace piccolo;

Task<void> submit(Env& env, tls::Identity identity, HostPort address, const Submit& request) {
  tls::Tls tls(env, identity);
  rpc::Peer primary(env, address, tls.connector(address.host));
  Scope scope(env.executor);
  scope.spawn(primary.run());
  const auto number = co_await primary.call(request, std::chrono::seconds(10));
  if (!number) throw std::runtime_error("not confirmed: " + error_name(number.error()));
  std::cout << "record " << *number << "\n";
  scope.cancel();
  co_await scope.join();
}

template <class Address>
Address parsed(const std::string& text) {
  if (const auto address = Address::parse(text)) return *address;
  throw std::runtime_error("`" + text + "` is not an address such as 127.0.0.1:7000");
}

int main(int argc, char** argv) try {
  hold_signals();
  const std::vector<std::string> words(argv + 1, argv + argc);
  const bool serves = argc >= 6 && words[0] == "serve";
  if (!serves && (argc != 6 || words[0] != "submit"))
    throw std::runtime_error("use: serve CERT DIR RPC HTTP [BACKUP...] | submit CERT RPC ID TEXT");
  const auto identity = tls::read_identity("tls/ca.crt", words[1] + ".crt", words[1] + ".key");
  RealWorld world({.name = "journal", .folder = serves ? words[2] : ""});
  Settings settings{.backups = {}, .identity = identity};
  const Submit request{serves ? 0 : std::stoull(words[3]), words[4]};
  for (auto& each : std::span(words).subspan(5)) settings.backups.push_back(parsed<HostPort>(each));
  world.start(0, [&](Env& env) {
    if (!serves) return submit(env, identity, parsed<HostPort>(words[2]), request);
    settings.rpc = parsed<Endpoint>(words[3]), settings.http = parsed<Endpoint>(words[4]);
    return run_journal(env, settings);
  });
  world.run();
} catch (const std::exception& error) {
  std::cerr << "journal: " << error.what() << "\n";
  return 1;
}
