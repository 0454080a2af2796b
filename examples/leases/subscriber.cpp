// Receives the leader's notifications, and prints them.
//
//   leases_subscriber IP:PORT

#include <iostream>

#include "notify.hpp"
#include "piccolo/real.hpp"

using namespace piccolo;

namespace {

Task<void> print_notifications(Env& env, Endpoint local) {
  Subscriber subscriber;
  rpc::Server server(env);
  server.on<Notification>([&subscriber](const Notification& message) {
    std::size_t printed = subscriber.received.size();
    const bool is_accepted = subscriber.accept(message);
    for (; printed < subscriber.received.size(); ++printed) {
      const Change& change = subscriber.received[printed];
      std::cout << "leader " << message.fence << " says: " << change.service
                << (change.address.empty() ? " has expired" : " is at " + change.address) << '\n';
    }
    std::cout.flush();
    return is_accepted;
  });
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
