// Prints every change of the registry. It is an ordinary program, without coroutines. If it has
// missed changes, it says so, and prints how the present entries differ from those that it knew.
//
//   leases_follow HOST:PORT

#include <iostream>
#include <stdexcept>

#include "mirror.hpp"
#include "registry.hpp"

using namespace piccolo;

namespace {

void print(const Change& change) {
  std::cout << change.revision << ": " << change.service
            << (change.address.empty() ? " has expired" : " is at " + change.address) << '\n';
}

Page list_all(replication::BlockingClient<Registry>& registry) {
  const auto page_from = [&registry](const std::string& service) {
    Result<Page> page = registry.read(ListFrom{service}, Duration::max());
    if (!page) throw std::runtime_error(error_name(page.error()));
    return std::move(*page);
  };
  Page all = page_from("");
  while (all.next) all.append(page_from(*all.next));
  return all;
}

}  // namespace

int main(int argc, char** argv) try {
  const Result<HostPort> member = HostPort::parse(argc == 2 ? argv[1] : "");
  if (!member) {
    std::cerr << "usage: leases_follow HOST:PORT\n";
    return 2;
  }
  replication::BlockingClient<Registry> registry({*member});
  for (Mirror mirror{&print};;) {
    const auto changes = registry.read(ChangesAfter{mirror.revision}, Duration::max());
    const bool was_restored = !changes && changes.error() == replication::Error::other_group;
    if (!changes && !was_restored) throw std::runtime_error(error_name(changes.error()));
    if (was_restored || !mirror.apply(*changes)) {
      std::cerr << "leases_follow: changes are missing, so all entries are read again\n";
      mirror.replace(list_all(registry));
    }
    if (!std::cout.flush()) throw std::runtime_error("cannot write to standard output");
  }
} catch (const std::exception& error) {
  std::cerr << "leases_follow: " << error.what() << '\n';
  return 1;
}
