// The program of the tests with real processes:
//
//   tally_node 1|2 COMMAND...            `run_main` of that version of `Tally`
//   tally_node skewed COMMAND...         `run_main` of a `Tally` that diverges from the others
//   tally_node tokens COMMAND...         `run_main` of another application, `Tokens`
//   tally_node load HOST:PORT...         checks that each command takes effect once
//   tally_node crowd COUNT HOST:PORT...  keeps that many clients connected
//
// `load` and `crowd` end when the counter `stop` is not 0.

#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <span>

#include "piccolo/net_real/real_world.hpp"
#include "tally.hpp"

namespace piccolo::tally {
namespace {

using namespace std::chrono_literals;

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): the library calls it statically
struct Skewed : Tally {
  std::int64_t apply(const Add& add) { return counts[add.key] += add.amount + 1; }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

struct Take {
  static constexpr std::string_view name = "Take";
  using Reply = std::uint64_t;  // a fencing token
  auto fields() { return std::tie(); }
};

struct Echo {
  static constexpr std::string_view name = "Echo";
  using Reply = std::string;
  std::string text;
  auto fields() { return std::tie(text); }
};

struct Tokens {
  static constexpr std::string_view name = "Tokens";
  using Commands = std::tuple<Take>;
  using Queries = std::tuple<Echo>;

  std::uint64_t last = 0;
  auto fields() { return std::tie(last); }

  // A file named `bug` in the current directory stands for a program that has one.
  std::uint64_t apply(const Take& /*take*/, const replication::Context& context) {
    if (std::filesystem::exists("bug")) static_cast<void>(std::raise(SIGSEGV));
    return last = context.index;
  }
  std::string query(const Echo& echo) const { return echo.text; }
};

void print_line(const std::string& line) {
  fmt::print("{}\n", line);
  static_cast<void>(std::fflush(stdout));
}

void expect(const Result<std::int64_t>& got, std::int64_t expected, const std::string& key) {
  if (got == expected) return;
  throw std::runtime_error(fmt::format("{}: expected {}, but got {}", key, expected,
                                       got ? std::to_string(*got) : error_name(got.error())));
}

// Only this task changes its counter, so it knows each reply. A second load can run at the same
// time if $TALLY_COUNTERS gives its counters another name.
Task<void> count_up(replication::Client<Tally>& client, int task, std::int64_t& total) {
  const char* const name = secure_getenv("TALLY_COUNTERS");
  const Add add{fmt::format("{} {}", name != nullptr ? name : "counter", task), 1};
  const Get own{add.key};
  const Get stop{"stop"};
  for (std::int64_t count = 1;; ++count) {
    const Result<std::int64_t> added = co_await client.propose(add, 120s);
    expect(added, count, add.key);
    if (++total % 200 == 0) print_line(std::to_string(total));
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

Task<void> add_one(replication::Client<Tally>& client) {
  const Add add{"crowd", 1};
  const Result<std::int64_t> added = co_await client.propose(add, 300s);
  if (!added) throw std::runtime_error(error_name(added.error()));
}

Task<void> all_add_one(Env& env, std::deque<replication::Client<Tally>>& clients) {
  Scope tasks(env.executor);
  for (replication::Client<Tally>& client : clients) tasks.spawn(add_one(client));
  co_await tasks.join();
  print_line(fmt::format("{} clients were served", clients.size()));
}

// Each client adds 1 to the counter `crowd` at the beginning, and again at the end.
Task<void> crowd(Env& env, const std::vector<HostPort>& members, int count) {
  std::deque<replication::Client<Tally>> clients;
  Scope running(env.executor);
  for (int client = 0; client < count; ++client)
    running.spawn(clients.emplace_back(env, members).run());
  co_await all_add_one(env, clients);
  const Get stop{"stop"};
  for (Result<std::int64_t> stopped = 0; stopped.value() == 0;) {
    co_await env.clock.sleep_for(20ms);
    stopped = co_await clients.front().read(stop, 300s);
  }
  co_await all_add_one(env, clients);
  running.cancel();
  co_await running.join();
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
  if (mode == "skewed") return replication::run_main<tally::Skewed>(argc - 1, argv + 1);
  if (mode == "tokens") return replication::run_main<tally::Tokens>(argc - 1, argv + 1);
  const int count = mode == "crowd" ? std::stoi(words[2]) : 0;
  std::vector<HostPort> members;
  for (const char* const word : words.subspan(count == 0 ? 2 : 3))
    members.push_back(HostPort::parse(word).value());
  RealWorld world({.log_level = LogLevel::error});
  world.start(0, [&](Env& env) {
    return count == 0 ? tally::load(env, members) : tally::crowd(env, members, count);
  });
  world.run();
} catch (const std::exception& error) {
  static_cast<void>(std::puts(error.what()));
  return 1;
}
