// The clients and the checks are those of the simulated world `store`. `redis-cli` and hiredis
// use the store at the same time.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster.hpp"
#include "mounting.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/sim/linearizability.hpp"
#include "redis_load.hpp"
#include "rounds.hpp"
#include "store/client.hpp"
#include "switch.hpp"

namespace piccolo::store_real {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t fault_nodes = 3;
constexpr std::size_t client_machine = fault_nodes;
constexpr std::size_t client_count = 4;
constexpr Duration recovery_timeout = seconds(30);
constexpr unsigned attempts_max = 8;  // of each fault

enum Fault : std::size_t { killed, paused, cut_off, deaf, disk_full, all_killed };
constexpr std::array<std::string_view, 6> faults{
    "one killed", "one paused", "one cut off", "one does not hear", "one disk full", "all killed"};

class Disk {
 public:
  Disk() : root_(crash::mount("tmpfs", {{"size", "16m"}})) {}

  // For other processes, while this one lives.
  std::string path() const { return fmt::format("/proc/{}/fd/{}", ::getpid(), root_.get()); }
  void fill() const {
    const crash::FileDescriptor file(::openat(root_.get(), filler, O_CREAT | O_WRONLY, 0600));
    struct statfs space{};
    static_cast<void>(::fstatfs(root_.get(), &space));
    static_cast<void>(
        ::posix_fallocate(file.get(), 0, static_cast<off_t>(space.f_bavail) * space.f_bsize));
  }
  void free() const { static_cast<void>(::unlinkat(root_.get(), filler, 0)); }

 private:
  static constexpr const char* filler = "filler";
  crash::FileDescriptor root_;
};

class Trial {
 public:
  explicit Trial(const Round& round)
      : length_(round.length),
        random_(round.seed),
        draws_(random_.stream("faults")),
        cluster_(round.program, machines(), &net_.machine(client_machine)) {
    clients_.service.nodes = cluster_.for_clients();
    clients_.service.password = password;
    clients_.service.request_timeout = request_timeout;
    clients_.finished.assign(client_count, false);
    clients_.faults_have_ended = [this] { return has_healed_; };
    clients_.violated = [this](const char* invariant, const std::string& detail) {
      complain(fmt::format("{}: {}", invariant, detail));
    };
  }

  Task<void> run(Env& env) {
    co_await make_leader(env, &cluster_, 0);
    RedisLoad redis(clients_.service.nodes, random_);
    Scope clients(env.executor);
    for (std::size_t number = 0; number < client_count; ++number) {
      clients.spawn(run_client(&env, number));
    }
    for (unsigned count = 0; count < length_ * faults.size(); ++count) {
      co_await inject(env, static_cast<Fault>(count % faults.size()));
    }
    has_healed_ = true;
    const TimePoint end = env.clock.now() + recovery_timeout;
    while (!clients_.all_finished() && env.clock.now() < end) {
      co_await pause(env, milliseconds(10), milliseconds(20));
    }
    if (!clients_.all_finished()) complain("a client is not served after the faults");
    clients.cancel();
    co_await clients.join();
    complaint_ += redis.finish();
    if (complaint_.empty()) co_await compare_copies(env);
  }

  std::string verdict() {
    const sim::LinearizabilityResult result = sim::check_linearizable(clients_.history);
    if (result.verdict != sim::Verdict::linearizable) complain(result.explanation);
    fmt::print("{} faults; {} commands answered, {} refused, {} with unknown result\n",
               length_ * faults.size(), clients_.answered, clients_.refused, clients_.unknown);
    return complaint_;
  }

 private:
  std::vector<Machine> machines() const {
    std::vector<Machine> all;
    for (std::size_t node = 0; node < fault_nodes; ++node) {
      all.push_back({Switch::address(node), disks_[node].path(), &net_.machine(node)});
    }
    return all;
  }

  // Each client has its own randomness.
  Task<void> run_client(Env* env, std::size_t number) {
    const Random random = random_.child("client", number);
    Env own{env->executor, env->network, env->storage, env->clock, random, env->log};
    sim::StoreClient client(own, clients_, number);
    co_await client.run();
  }

  Task<void> pause(Env& env, Duration least, Duration most) {
    const auto slept = co_await env.clock.sleep_for(draws_.between(least, most));
    static_cast<void>(slept);
  }

  // Often the leader.
  Task<std::size_t> choose_node(Env& env) {
    const std::size_t drawn = draws_.below(fault_nodes);
    if (draws_.chance(1, 4)) co_return drawn;
    for (std::size_t node = 0; node < fault_nodes; ++node) {
      const bool leads = co_await is_leader(env, clients_.service.nodes[node]);
      if (leads) co_return node;
    }
    co_return drawn;
  }

  void cause(Fault fault, std::size_t node) {
    dropped_before_ = net_.dropped();
    if (fault == killed) cluster_.kill(node);
    if (fault == paused) cluster_.pause(node);
    for (std::size_t other = 0; other < fault_nodes; ++other) {
      if (fault == cut_off) net_.cut(node, other);
      if (fault == cut_off || fault == deaf) net_.cut(other, node);
      if (fault == all_killed) cluster_.kill(other);
    }
    if (fault == disk_full) disks_[node].fill();
  }

  Task<bool> has_effect(Env& env, Fault fault, std::size_t node) {
    if (fault == paused) co_return cluster_.is_paused(node);
    if (fault == cut_off || fault == deaf) co_return net_.dropped() > dropped_before_;
    const Endpoint place = clients_.service.nodes[node];
    if (fault == disk_full) co_return co_await reports(env, place, "disk:full");
    const bool answers = co_await reports(env, place, "role:");
    co_return !answers;
  }

  Task<bool> wait_for_effect(Env& env, Fault fault, std::size_t node) {
    for (const TimePoint end = env.clock.now() + seconds(3); env.clock.now() < end;) {
      const bool is_seen = co_await has_effect(env, fault, node);
      if (is_seen) co_return true;
      const auto slept = co_await env.clock.sleep_for(milliseconds(10));
      if (!slept) break;
    }
    co_return false;
  }

  // Repeats a fault that had no effect: a node that writes nothing does not notice a full disk.
  Task<void> inject(Env& env, Fault fault) {
    for (unsigned attempt = 0; attempt < attempts_max; ++attempt) {
      const std::size_t node = co_await choose_node(env);
      cause(fault, node);
      const bool is_seen = co_await wait_for_effect(env, fault, node);
      fmt::print("{} (n{}){}\n", faults[fault], node + 1, is_seen ? "" : ": no effect");
      co_await pause(env, milliseconds(400), milliseconds(1400));
      heal();
      co_await pause(env, milliseconds(100), milliseconds(700));
      if (is_seen) co_return;
    }
    complain(
        fmt::format("the fault `{}` had no effect in {} attempts", faults[fault], attempts_max));
  }

  void heal() {
    net_.mend();
    for (std::size_t node = 0; node < fault_nodes; ++node) {
      const std::string failure = cluster_.failure(node);
      if (!failure.empty()) complain(fmt::format("n{} has ended: {}", node + 1, failure));
      disks_[node].free();
      cluster_.resume(node);
      cluster_.start(node);
    }
  }

  // Only the leader answers reads, from its own copy of the data.
  Task<void> compare_copies(Env& env) {
    std::vector<std::string> everything{"MGET"};
    for (std::uint32_t group = 0; group < 1000 * (client_count + 1); ++group) {
      everything.push_back(sim::key_name(group, 0));
      everything.push_back(sim::key_name(group, 1));
    }
    std::string first;
    for (std::size_t node = 0; node < fault_nodes; ++node) {
      co_await make_leader(env, &cluster_, node);
      const auto reply = co_await ask(env, clients_.service.nodes[node], everything);
      std::string copy;
      for (const store::ReplyValue& value : reply.items) copy += value.text + "\n";
      if (node == 0) first = copy;
      if (copy.empty() || copy != first) complain(fmt::format("n{} has other data", node + 1));
    }
  }

  void complain(const std::string& what) { complaint_ += what + "\n"; }

  const unsigned length_;
  const Random random_;
  Draws draws_;
  Switch net_{fault_nodes + 1};
  std::array<Disk, fault_nodes> disks_;
  Cluster cluster_;
  sim::StoreClients clients_;
  std::uint64_t dropped_before_ = 0;  // packets, when the current fault began
  bool has_healed_ = false;
  std::string complaint_;
};

}  // namespace

std::string survive_faults(const Round& round) {
  Trial trial(round);
  RealOptions options;
  options.log_level = LogLevel::error;
  RealWorld world(options);
  world.start(0, [&trial](Env& env) { return trial.run(env); });
  world.run();
  return trial.verdict();
}

}  // namespace piccolo::store_real
