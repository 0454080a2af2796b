// <piccolo/replication/world.hpp>, and members and clients in a world of our own. $PART chooses the
// world, and $BUG plants a bug. replication_test.py checks the command line, the bytes on the wire,
// and stored data.
#include <piccolo/replication/world.hpp>

#include "steps.hpp"

namespace replication = piccolo::replication;
namespace sim = piccolo::sim;
using namespace std::chrono_literals;
using piccolo::Draws, piccolo::Env, piccolo::HostPort, piccolo::Task;
using replication::Error;

const std::string bug = secure_getenv("BUG") != nullptr ? secure_getenv("BUG") : "";

struct Add {
  static constexpr std::string_view name = "Add";
  using Reply = std::uint64_t;  // the index of the command
  std::int64_t amount = 0;
  std::string load = {};
  auto fields() { return std::tie(amount, load); }
};
struct Reset {
  static constexpr std::string_view name = "Reset";
  static constexpr int since = 2;
  using Reply = void;
  auto fields() { return std::tie(); }
};
struct Get {
  static constexpr std::string_view name = "Get";
  using Reply = std::int64_t;
  auto fields() { return std::tie(); }
};

struct Tally {
  static constexpr std::string_view name = "Tally";
  using Commands = std::tuple<Add>;
  using Queries = std::tuple<Get>;
  std::int64_t sum = 0, stamp = 0, forgotten = 0;
  auto fields() { return std::tie(sum, stamp); }
  bool operator==(const Tally&) const = default;

  std::uint64_t apply(const Add& add, const replication::Context& context) {
    if (bug == "throws") throw std::domain_error("planted");
    sum += bug == "negative" ? -1 : add.amount;
    stamp = bug == "clock" ? std::time(nullptr) : context.time.time_since_epoch().count();
    forgotten += bug == "forgotten";
    return context.index;
  }
  std::int64_t query(const Get&) const { return sum; }
};
// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): version 2 replaces these functions
struct Tally2 : Tally {
  static constexpr int version = 2;
  using Commands = std::tuple<Add, Reset>;
  std::int64_t twice = 0;
  auto fields() { return std::tie(sum, stamp, twice); }
  bool operator==(const Tally2&) const = default;

  void upgrade(std::uint32_t) { twice = 2 * sum; }
  std::uint64_t apply(const Add& add, const replication::Context& context) {
    if (context.version >= 2) twice += 2 * add.amount;
    if (context.version < 2 && bug == "early") ++sum;
    return Tally::apply(add, context);
  }
  void apply(Reset) { sum = twice = 0; }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)
static_assert(replication::StateMachine<Tally> && !replication::StateMachine<Add>);

replication::Request<Tally> workload(Draws& draws) {
  if (draws.chance(1, 4)) return Get();
  return Add{static_cast<std::int64_t>(draws.below(5))};
}
replication::Request<Tally2> new_workload(Draws& draws, const Tally2& latest) {
  if (latest.sum > 20) return Reset();
  return Add{static_cast<std::int64_t>(draws.below(5))};
}

// ---- `Member` and `Client` ----

Task<void> member(Env& env, std::string name,
                  std::map<std::string, const replication::Member<Tally>*>& running) {
  replication::MemberOptions options{.address = {name, 7001},
                                     .client_port = 7000,
                                     .members = {{"n1", 7001}, {"n2", 7001}, {"n3", 7001}}};
  if (name == "n4") options.members.emplace_back(name, 7001);
  options.request_bytes_max = 1024;
  replication::Member<Tally> own(env, options);
  MUST(own.state() == nullptr && own.status().role == "stopped");
  running[name] = &own;
  co_await own.run();
}

Task<void> client(Env& env, std::map<std::string, const replication::Member<Tally>*>& running,
                  bool& is_done) {
  const std::vector<HostPort> one{{"n2", 7000}}, none{{"n1", 7999}};
  replication::Client<Tally> tally(env, one), lost(env, none, {.attempt_timeout = 100ms});
  replication::Client<Tally2> newer(env, one);
  replication::ClientBase stranger(env, "Other", one);
  piccolo::Scope scope(env.executor);
  for (replication::ClientBase* each :
       std::initializer_list<replication::ClientBase*>{&tally, &lost, &newer, &stranger})
    scope.spawn(each->run());
  const Add five{5}, large{1, std::string(2000, 'x')};
  AWAIT(first, tally.propose(five, 20s));
  AWAIT(second, tally.propose(five, 20s));
  AWAIT(too_large, tally.propose(large, 20s));
  AWAIT(too_new, newer.propose(Reset(), 20s));
  AWAIT(unreached, lost.propose(five, 1s));
  const std::string get = "Get", nothing = "\x80";
  AWAIT(foreign, stranger.read_encoded(get, 1, nothing, 20s));
  MUST(first == 1U && second == 2U && fails(too_large, Error::too_large) &&
       fails(too_new, Error::not_upgraded));
  MUST(fails(unreached, Error::no_leader) && fails(foreign, Error::other_application));
  for (int code = 1; code <= 12; ++code)
    MUST(replication::may_have_been_executed(static_cast<Error>(code)) == (code >= 9));

  const HostPort n1("n1", 7001), n4("n4", 7001), n9("n9", 7001), port_of_n4("n4", 7000);
  AWAIT(added, tally.add_member(n4));
  AWAIT(leads, tally.transfer_leadership(n4));
  AWAIT(removed, tally.remove_member(n1));
  AWAIT(nobody, tally.transfer_leadership(n9));
  AWAIT(sum, tally.read(Get(), 20s));
  AWAIT(status, tally.status(port_of_n4, 20s));
  MUST(added && leads && removed && fails(nobody, Error::not_a_member) && sum == 10);
  MUST(status && status->is_ready() && status->role == "leader" && status->leader == "n4:7001" &&
       status->application == "Tally");
  MUST(status->commands == 2 && status->version == 1 && !status->has_diverged &&
       status->members.size() == 3 && status->members[0].part == "voter");
  std::string file;
  const std::function<void(std::string_view)> append = [&file](std::string_view part) {
    file += part;
  };
  AWAIT(saved, tally.backup(append, 20s));
  piccolo::MetricsWriter metrics;
  running["n4"]->write_metrics(metrics);
  MUST(saved && file.starts_with("piccolo ") && running["n4"]->state()->sum == 10 &&
       metrics.text().contains("\nreplication_ready 1\n"));
  is_done = true;
  co_await env.clock.sleep_for(1h);
  scope.cancel();
  co_await scope.join();
}

void build(sim::Simulation& simulation) {
  const replication::MemberOptions defaults;
  MUST(defaults.heartbeat == 50ms && defaults.leader_timeout == 500ms &&
       defaults.log_bytes == 16 << 20 && defaults.request_bytes_max == 1 << 20);
  MUST(defaults.session_timeout == 10min && defaults.sessions_max == 100'000 &&
       defaults.compare_interval == 1s && replication::ClientOptions().attempt_timeout == 1s);
  auto& running = simulation.keep<std::map<std::string, const replication::Member<Tally>*>>();
  bool& is_done = simulation.keep<bool>(false);
  for (const std::string name : {"n1", "n2", "n3", "n4"})
    simulation.add_node(simulation.add_host(name), name,
                        [name, &running](Env& env) { return member(env, name, running); });
  simulation.add_client("client", [&](Env& env) { return client(env, running, is_done); });
  simulation.eventually("done", 120s, [&is_done] { return is_done; });
  simulation.set_stop_timeout(10s);
}

int main(int argc, char** argv) {
  const std::string_view part = secure_getenv("PART");
  if (part == "own") return sim::run(argc, argv, &build);
  if (part == "world")
    return sim::run(argc, argv, replication::world<Tally>(&workload, [](const Tally& tally) {
                      return tally.sum >= 0;
                    }));
  const auto wrong_total = [](const Tally2& tally) {
    return std::string(tally.twice == 2 * tally.sum ? "" : "it is not twice the sum");
  };
  return sim::run(argc, argv,
                  replication::upgrade_world<Tally, Tally2>(&workload, &new_workload, wrong_total));
}
