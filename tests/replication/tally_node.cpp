// The program of real_test.py:
//
//   tally_node 1|2 COMMAND...       `run_main` of that version
//   tally_node load HOST:PORT...    checks that each command takes effect once, until `stop` is not
//   0

#include <fmt/format.h>

#include <cstdio>
#include <span>

#include "piccolo/net_real/real_world.hpp"
#include "tally.hpp"

namespace piccolo::tally {
namespace {

using namespace std::chrono_literals;

void expect(const Result<std::int64_t>& got, std::int64_t expected, const std::string& key) {
  if (got == expected) return;
  throw std::runtime_error(fmt::format("{}: expected {}, but got {}", key, expected,
                                       got ? std::to_string(*got) : error_name(got.error())));
}

// Only this task changes its counter, so it knows each reply.
Task<void> count_up(replication::Client<Tally>& client, int task, std::int64_t& total) {
  const Add add{fmt::format("task {}", task), 1};
  const Get own{add.key};
  const Get stop{"stop"};
  for (std::int64_t count = 1;; ++count) {
    const Result<std::int64_t> added = co_await client.propose(add, 120s);
    expect(added, count, add.key);
    if (++total % 200 == 0) {
      fmt::print("{}\n", total);
      static_cast<void>(std::fflush(stdout));
    }
    if (count % 10 != 0) continue;
    const Result<std::int64_t> read = co_await client.read(own, 120s);
    expect(read, count, add.key);
    const Result<std::int64_t> stopped = co_await client.read(stop, 120s);
    if (stopped.value() != 0) co_return;
  }
}

Task<void> load(Env& env, const std::vector<HostPort>& members) {
  replication::ClientOptions options;
  options.identity = tls::read_identity("tls/ca.crt", "tls/client-app.crt", "tls/client-app.key");
  replication::Client<Tally> client(env, members, options);
  Scope running(env.executor);
  running.spawn(client.run());
  std::int64_t total = 0;
  Scope tasks(env.executor);
  for (int task = 0; task < 16; ++task) tasks.spawn(count_up(client, task, total));
  co_await tasks.join();
  running.cancel();
  co_await running.join();
  fmt::print("total {}\n", total);
}

}  // namespace
}  // namespace piccolo::tally

int main(int argc, char** argv) try {
  using namespace piccolo;
  const std::span words(argv, static_cast<std::size_t>(argc));
  const std::string_view mode = words[1];
  words[1] = words[0];
  if (mode == "1") return replication::run_main<tally::Tally>(argc - 1, argv + 1);
  if (mode == "2") return replication::run_main<tally::Tally2>(argc - 1, argv + 1);
  std::vector<HostPort> members;
  for (const char* const word : words.subspan(2)) members.push_back(HostPort::parse(word).value());
  RealWorld world({.log_level = LogLevel::error});
  world.start(0, [&members](Env& env) { return tally::load(env, members); });
  world.run();
} catch (const std::exception& error) {
  static_cast<void>(std::puts(error.what()));
  return 1;
}
