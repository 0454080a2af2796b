// Receives the leader's notifications, and prints them. If it has missed changes, it says so, and
// prints how the present entries differ from those that it knew.
//
//   leases_subscriber IP:PORT

#include <iostream>

#include "notify.hpp"
#include "piccolo/real.hpp"

using namespace piccolo;

namespace {

Task<void> print_notifications(Env& env, Endpoint local) {
  Subscriber subscriber;
  subscriber.mirror.on_change = [&subscriber](const Change& change) {
    std::cout << "leader " << subscriber.fence << " says: " << change.service
              << (change.address.empty() ? " has expired" : " is at " + change.address) << '\n';
  };
  subscriber.on_missed = [] {
    std::cerr << "leases_subscriber: changes are missing, so the leader has sent all entries\n";
  };
  const auto accept = [&subscriber](const auto& message) {
    const bool is_accepted = subscriber.accept(message);
    std::cout.flush();
    return is_accepted;
  };
  rpc::Server server(env);
  server.on<Notification>([&accept](const Notification& message) { return accept(message); });
  server.on<Listing>([&accept](const Listing& message) { return accept(message); });
  co_await server.run(local, std::chrono::milliseconds(100));
}

}  // namespace

int main(int argc, char** argv) try {
  const Result<Endpoint> local = Endpoint::parse(argc == 2 ? argv[1] : "");
  if (!local) {
    std::cerr << "usage: leases_subscriber IP:PORT\n";
    return 2;
  }
  RealWorld world({.log_level = LogLevel::warn});
  world.start(0, [&local](Env& env) { return print_notifications(env, *local); });
  world.run();
} catch (const std::exception& error) {
  std::cerr << "leases_subscriber: " << error.what() << '\n';
  return 1;
}
