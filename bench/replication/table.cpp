// A replicated table of strings, and the load generator for it.
//
//   replication_table COMMAND...                              `run_main`
//   replication_table load PORT COUNT KEYS BYTES CONNECTIONS  64 tasks write values of BYTES
//   replication_table watch PORT COUNT                        50 clients wait for absent keys
//
// As in `store_load`, each task sends its next write when it has the reply to the last one. It
// prints the writes per second, and the longest wait in ms.

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <optional>
#include <set>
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

// Adds leases that end in a day.
struct Lease {
  static constexpr std::string_view name = "Lease";
  using Reply = void;
  std::uint64_t count = 0;
  auto fields() { return std::tie(count); }
};

struct Appears {
  static constexpr std::string_view name = "Appears";
  static constexpr replication::Watch watch{};
  using Reply = bool;
  std::string key;
  auto fields() { return std::tie(key); }
};

// A hash table, as in the store. Its order does not depend on the machine or on the order of the
// writes, so that equal tables have equal snapshots.
struct Table {
  static constexpr std::string_view name = "Table";
  using Commands = std::tuple<Put, Lease>;
  using Queries = std::tuple<Appears>;
  using Leases = std::set<std::pair<Duration, std::uint64_t>>;

  struct Slice {
    std::vector<Put> rows;
    Leases leases;
    auto fields() { return std::tie(rows, leases); }
  };

  std::size_t bucket_of(const std::string& key) const {
    return mix64(site_hash(key)) % buckets.size();
  }

  void apply(Put put) {
    std::vector<Put>& bucket = buckets[bucket_of(put.key)];
    const auto place = std::ranges::lower_bound(bucket, put.key, {}, &Put::key);
    if (place != bucket.end() && place->key == put.key) {
      place->value = std::move(put.value);
    } else {
      bucket.insert(place, std::move(put));
    }
  }

  void apply(const Lease& lease, const replication::Context& context) {
    for (std::uint64_t each = 0; each < lease.count; ++each)
      leases.emplace(context.elapsed + 24h, leases.size());
  }

  static constexpr replication::Timers timers{};
  std::optional<Duration> next_timer() const {
    if (leases.empty()) return std::nullopt;
    return leases.begin()->first;
  }
  void on_timer(const replication::Context& context) {
    leases.erase(leases.begin(), leases.upper_bound({context.elapsed, UINT64_MAX}));
  }

  bool can_answer(const Appears& appears) const {
    return std::ranges::binary_search(buckets[bucket_of(appears.key)], appears.key, {}, &Put::key);
  }
  static bool query(const Appears& /*appears*/) { return true; }

  auto snapshot() const {
    return [this, next = buckets.begin(), lease = leases.begin()]() mutable {
      Slice slice;
      std::size_t bytes = 0;
      for (; next != buckets.end() && bytes < 1'000'000; ++next) {
        for (const Put& row : *next) bytes += slice.rows.emplace_back(row).value.size();
      }
      for (; lease != leases.end() && bytes < 1'000'000; bytes += sizeof *lease)
        slice.leases.insert(slice.leases.end(), *lease++);
      const bool is_empty = slice.rows.empty() && slice.leases.empty();
      return is_empty ? std::string() : rpc::Codec<Slice>::encode(slice);
    };
  }
  void restore(std::string_view bytes) {
    Slice slice = rpc::Codec<Slice>::decode(bytes).value();
    for (Put& row : slice.rows) apply(std::move(row));
    leases.merge(slice.leases);
  }

  Leases leases;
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

Task<void> watch_key(replication::Client<Table>& client, std::size_t number) {
  const Appears appears{fmt::format("absent:{:09}", number)};
  const Result<bool> found = co_await client.read(appears, 24h);
  if (found || !is_canceled(found.error())) throw std::runtime_error("a watch has ended");
}

Task<void> run_watches(Env& env, HostPort leader, std::size_t count) {
  const std::vector<HostPort> members{std::move(leader)};
  std::deque<replication::Client<Table>> clients;
  Scope tasks(env.executor);
  while (clients.size() < 50) tasks.spawn(clients.emplace_back(env, members).run());
  for (std::size_t number = 0; number < count; ++number)
    tasks.spawn(watch_key(clients[number % clients.size()], number));
  co_await tasks.join();
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  using namespace piccolo;
  const std::string_view command = argc > 3 ? argv[1] : "";
  if ((command != "load" || argc != 7) && command != "watch")
    return replication::run_main<bench::Table>(argc, argv);
  bench::Load load{HostPort("127.0.0.1", static_cast<std::uint16_t>(std::stoul(argv[2]))),
                   std::stoul(argv[3])};
  if (command == "load") {
    load.keys = std::stoul(argv[4]);
    load.value_bytes = std::stoul(argv[5]);
    load.connections = std::stoul(argv[6]);
  }
  RealWorld world({.log_level = LogLevel::error});
  world.start(0, [&](Env& env) {
    return command == "load" ? bench::run_load(env, load)
                             : bench::run_watches(env, load.leader, load.count);
  });
  world.run();
} catch (const std::exception& error) {
  static_cast<void>(std::puts(error.what()));
  return 1;
}
