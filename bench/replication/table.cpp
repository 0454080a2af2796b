// A replicated table of strings, and the load generator for it.
//
//   replication_table COMMAND...                              `run_main`
//   replication_table load PORT COUNT KEYS BYTES CONNECTIONS  64 tasks write values of so many
//   bytes
//
// As in `store_load`, each task sends its next write when it has the reply to the last one. It
// prints the writes per second, and the longest wait in ms.

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <string>
#include <vector>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/replication.hpp"

namespace piccolo::bench {
namespace {

using namespace std::chrono_literals;

struct Put {
  static constexpr std::string_view name = "Put";
  using Reply = void;
  std::string key;
  std::string value;
  auto fields() { return std::tie(key, value); }
};

// A hash table, as in the store. Its order does not depend on the machine or on the order of the
// writes, so that equal tables have equal snapshots.
struct Table {
  static constexpr std::string_view name = "Table";
  using Commands = std::tuple<Put>;
  using Queries = std::tuple<>;

  void apply(Put put) {
    std::vector<Put>& bucket = buckets[mix64(site_hash(put.key)) % buckets.size()];
    const auto place = std::ranges::lower_bound(bucket, put.key, {}, &Put::key);
    if (place != bucket.end() && place->key == put.key) {
      place->value = std::move(put.value);
    } else {
      bucket.insert(place, std::move(put));
    }
  }

  auto snapshot() const {
    return [this, next = buckets.begin()]() mutable {
      std::vector<Put> rows;
      for (std::size_t bytes = 0; next != buckets.end() && bytes < 1'000'000; ++next) {
        for (const Put& row : *next) bytes += rows.emplace_back(row).value.size();
      }
      return rows.empty() ? std::string() : rpc::Codec<std::vector<Put>>::encode(rows);
    };
  }
  void restore(std::string_view slice) {
    std::vector<Put> rows = rpc::Codec<std::vector<Put>>::decode(slice).value();
    for (Put& row : rows) apply(std::move(row));
  }

  std::vector<std::vector<Put>> buckets{std::size_t{1} << 17U};
};

struct Load {
  HostPort leader;
  std::size_t count = 0;
  std::size_t keys = 0;
  std::size_t value_bytes = 0;
  std::size_t connections = 0;
  std::size_t sent = 0;
  Duration longest{};
};

Task<void> write_values(Env& env, replication::Client<Table>& client, Load& load) {
  Put put;
  put.value.assign(load.value_bytes, 'v');
  while (load.sent < load.count) {
    put.key = fmt::format("key:{:012}", load.sent++ * 48'271 % load.keys);
    const TimePoint began = env.clock.now();
    const Result<void> done = co_await client.propose(put, 60s);
    if (!done) throw std::runtime_error(error_name(done.error()));
    load.longest = std::max(load.longest, env.clock.now() - began);
  }
}

Task<void> run_load(Env& env, Load& load) {
  const TimePoint began = env.clock.now();
  const std::vector<HostPort> members{load.leader};
  std::deque<replication::Client<Table>> clients;
  Scope running(env.executor);
  while (clients.size() < load.connections) running.spawn(clients.emplace_back(env, members).run());
  Scope tasks(env.executor);
  for (std::size_t task = 0; task < 64; ++task)
    tasks.spawn(write_values(env, clients[task % clients.size()], load));
  co_await tasks.join();
  const std::chrono::duration<double> seconds = env.clock.now() - began;
  fmt::print("{} {}\n", static_cast<double>(load.count) / seconds.count(), load.longest / 1ms);
  running.cancel();
  co_await running.join();
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  using namespace piccolo;
  if (argc != 7 || argv[1] != std::string_view("load"))
    return replication::run_main<bench::Table>(argc, argv);
  bench::Load load{HostPort("127.0.0.1", static_cast<std::uint16_t>(std::stoul(argv[2]))),
                   std::stoul(argv[3]), std::stoul(argv[4]), std::stoul(argv[5]),
                   std::stoul(argv[6])};
  RealWorld world({.log_level = LogLevel::error});
  world.start(0, [&load](Env& env) { return bench::run_load(env, load); });
  world.run();
} catch (const std::exception& error) {
  static_cast<void>(std::puts(error.what()));
  return 1;
}
