// Prints every change of the registry. It is an ordinary program, without coroutines.
//
//   leases_follow HOST:PORT

#include <iostream>
#include <stdexcept>

#include "registry.hpp"

using namespace piccolo;

int main(int argc, char** argv) try {
  const Result<HostPort> member = HostPort::parse(argc == 2 ? argv[1] : "");
  if (!member) {
    std::cerr << "usage: leases_follow HOST:PORT\n";
    return 2;
  }
  replication::BlockingClient<Registry> registry({*member});
  for (std::uint64_t seen = 0;;) {
    const Result<std::vector<Change>> changes = registry.read(ChangesAfter{seen}, Duration::max());
    if (!changes) throw std::runtime_error(error_name(changes.error()));
    for (const Change& change : *changes) {
      seen = change.revision;
      std::cout << seen << ": " << change.service
                << (change.address.empty() ? " has expired" : " is at " + change.address) << '\n';
    }
    std::cout.flush();
  }
} catch (const std::exception& error) {
  std::cerr << "leases_follow: " << error.what() << '\n';
  return 1;
}
