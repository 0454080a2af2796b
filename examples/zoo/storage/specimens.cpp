#include <fmt/format.h>

#include <numeric>
#include <string>
#include <utility>

#include "additions.hpp"
#include "piccolo/piccolo.hpp"
#include "rpc.hpp"
#include "storage/counter_files.hpp"
#include "twins.hpp"
#include "zoo.hpp"

namespace piccolo::zoo {
namespace {

using sim::Simulation;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint16_t storage_port = 7000;
constexpr Duration retry_pause = milliseconds(100);

struct Tally {
  Additions additions;
  Counts counts;  // of the server, since it last answered or restarted

  // Each addition that was answered counts, and none counts twice.
  bool is_right() const {
    for (std::size_t client = 0; client < additions.last.size(); ++client) {
      if (counts.last[client] < additions.last[client]) return false;
    }
    return counts.total == std::accumulate(counts.last.begin(), counts.last.end(), 0ULL);
  }
  std::string story() const {
    std::string text = fmt::format("the counter is {}", counts.total);
    for (std::size_t client = 0; client < additions.last.size(); ++client) {
      text += fmt::format("; c{}: {} counted, {} answered", client + 1, counts.last[client],
                          additions.last[client]);
    }
    return text;
  }
};

// The server's files, for one request at a time: who takes the only value of `turns` may use them.
struct Counter {
  Counter(Env& env, StorageMistake mistake) : files(env, mistake) { turns.try_send(true); }
  CounterFiles files;
  Mailbox<bool> turns{1};
};

Task<std::optional<Message>> count(Counter* counter, Tally* tally, Message request) {
  const auto turn = co_await counter->turns.receive();
  if (!turn) co_return std::nullopt;
  const Result<void> done = co_await counter->files.count(request.words[0], request.words[1]);
  counter->turns.try_send(true);
  if (!done) co_return std::nullopt;
  tally->counts = counter->files.counts();
  co_return Message(counted);
}

Task<void> counter_server(Env& env, Tally* tally, StorageMistake mistake) {
  Counter counter(env, mistake);
  for (;;) {
    const Result<void> recovered = co_await counter.files.recover();
    if (recovered) break;
    const auto slept = co_await env.clock.sleep_for(retry_pause);
    if (!slept) co_return;
  }
  tally->counts = counter.files.counts();
  Service service = [&counter, tally](Message request) { return count(&counter, tally, request); };
  const Endpoint here = tally->additions.server;
  co_await serve(env, here, std::move(service));
}

void build(Simulation& sim, StorageMistake mistake) {
  auto* const tally = &sim.keep<Tally>();
  const HostId host = sim.add_host("counter");
  tally->additions.server = Endpoint(sim.world().host_address(host), storage_port);
  sim.add_node(host, "counter",
               [tally, mistake](Env& env) { return counter_server(env, tally, mistake); });
  add_clients(sim, &tally->additions);
  sim.always(
      "each addition counts once", [tally] { return tally->is_right(); },
      [tally] { return tally->story(); });
  sim.sometimes("a new snapshot");
}

Specimen specimen(std::string name, std::string about, StorageMistake mistake) {
  sim::WorldDescription world;
  world.name = "storage." + std::move(name);
  world.about = "a counter in files: " + std::move(about);
  world.parameters = {clients_parameter()};
  world.duration = seconds(15);
  world.storage = true;
  world.faults = all_but("-names");  // no program looks up a name
  return twins(std::move(world), "each addition counts once", mistake, build);
}

}  // namespace

std::vector<Specimen> storage_specimens() {
  using Mistake = StorageMistake;
  std::vector<Specimen> all;
  all.push_back(specimen("unsynced-rename", "a snapshot is renamed before it is synced",
                         Mistake::renames_unsynced));
  all.push_back(specimen("unsynced-folder", "the directory is not synced after a rename",
                         Mistake::forgets_folder));
  all.push_back(specimen("early-answer", "an addition is answered before it is synced",
                         Mistake::answers_early));
  all.push_back(specimen("second-sync", "a sync that succeeds after a failed one is trusted",
                         Mistake::syncs_again));
  all.push_back(specimen("unchecked-log", "zeros at the end of the log are read as additions",
                         Mistake::trusts_size));
  all.push_back(specimen("divided-snapshot", "two files must agree, and are replaced one by one",
                         Mistake::divides_snapshot));
  all.push_back(specimen("replayed-twice", "the log is replayed on a snapshot that contains it",
                         Mistake::replays_all));
  all.push_back(specimen("early-removal", "the old snapshot is removed before there is a new one",
                         Mistake::removes_first));
  return all;
}

}  // namespace piccolo::zoo
