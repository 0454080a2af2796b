// The simulation test. The library supplies the members, the clients, the faults and most checks.

#include "piccolo/replication/world.hpp"

#include "bank.hpp"

using namespace piccolo;

namespace {

replication::Request<Bank> workload(Draws& draws) {
  if (draws.chance(1, 3)) return Balance{draws.below(4)};
  return Transfer{draws.below(4), draws.below(4), draws.below(300)};
}

bool keeps_money(const Bank& bank) {
  std::uint64_t total = 0;
  for (const auto& [account, money] : bank.accounts) total += money;
  return total == 1000;
}

}  // namespace

int main(int argc, char** argv) {
  return sim::run(argc, argv, replication::world<Bank>(&workload, &keeps_money));
}
