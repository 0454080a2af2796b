#include "register/counter.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "additions.hpp"
#include "rpc.hpp"

namespace piccolo::zoo {
namespace {

constexpr std::uint16_t counter_port = 7000;

// Survives the end of the process and a power loss: an assignment is a write to disk.
struct CounterDisk {
  std::uint64_t total = 0;
  std::vector<std::uint64_t> last;  // last counted number of each client
};

struct CounterTally {
  CounterDisk disk;
  Additions additions;

  std::string story() const {
    return fmt::format("{} additions were begun, {} of them answered, and {} counted",
                       additions.begun, additions.answered, disk.total);
  }
};

Task<std::optional<Message>> count(CounterDisk* disk, Message request) {
  std::uint64_t& last = disk->last[request.words[0]];
  if (request.words[1] > last) {
    last = request.words[1];
    ++disk->total;
  }
  co_return Message(counted);
}

Task<void> counter_server(Env& env, CounterTally* tally) {
  CounterDisk* const disk = &tally->disk;
  Service service = [disk](Message request) { return count(disk, request); };
  const Endpoint here = tally->additions.server;
  co_await serve(env, here, std::move(service));
}

}  // namespace

void build_counter(sim::Simulation& sim, CounterMistake mistake) {
  auto* const tally = &sim.keep<CounterTally>();
  const HostId host = sim.add_host("counter");
  tally->additions.server = Endpoint(sim.world().host_address(host), counter_port);
  tally->additions.renumbers = mistake == CounterMistake::numbers_attempts;
  tally->disk.last.assign(static_cast<std::size_t>(sim.parameters().count("clients")), 0);
  sim.add_node(host, "counter", [tally](Env& env) { return counter_server(env, tally); });
  add_clients(sim, &tally->additions);
  const auto story = [tally] { return tally->story(); };
  sim.always(
      "counted at most once", [tally] { return tally->disk.total <= tally->additions.begun; },
      story);
  sim.always(
      "counted at least once", [tally] { return tally->disk.total >= tally->additions.answered; },
      story);
}

}  // namespace piccolo::zoo
