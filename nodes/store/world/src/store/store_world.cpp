#include "piccolo/node/world/store_world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <vector>

#include "piccolo/node/store/election_text.hpp"
#include "piccolo/sim/detail/link_time.hpp"
#include "piccolo/sim/scenario.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store/admin/administrator.hpp"
#include "store/admin/inspection.hpp"
#include "store/clients.hpp"
#include "store/machines.hpp"
#include "store/replicas.hpp"
#include "store/simulated_tls.hpp"
#include "store/upgrades.hpp"
#include "store/workload/checked_client.hpp"

namespace piccolo::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint16_t peer_port = 19919;
constexpr std::uint16_t client_port = 6379;

// What the seed has chosen for a run.
struct StorePlan {
  bool sees_steps = false;  // of the nodes, so the ledger is complete
  bool by_name = false;     // the members know each other by their host names
  bool has_administrator = false;
  bool has_fast_links = false;
  bool compares_with_log = false;  // otherwise, the clients know only their replies
  bool is_inspected = false;
  StoreFeatures features;
};

bool is_flawless(const LinkOptions& link) noexcept {
  return link.latency.shape != LatencyModel::Shape::long_tailed && link.loss_ppm == 0 &&
         link.reorder_ppm == 0 && link.bandwidth_bytes_per_second == 0;
}

StoreFeatures draw_features(const StorePlan& plan, Draws draws) {
  StoreFeatures features;
  features.flushes = draws.chance(1, 3);
  features.large_values = plan.has_fast_links && !plan.is_inspected && draws.chance(1, 5);
  if (draws.chance(1, 4)) return features;
  features.edits = draws.chance(1, 2);
  features.expiry = draws.chance(1, 2);
  features.transactions = draws.chance(1, 2);
  features.scripts = draws.chance(1, 2);
  features.collections = draws.chance(1, 3);
  features.scans = draws.chance(1, 3);
  features.subscribers = draws.chance(1, 3);
  features.locks = !features.flushes && draws.chance(1, 2);
  if (plan.compares_with_log && !plan.is_inspected && draws.chance(1, 4))
    features.quota_bytes = draws.between(200, 1500);
  return features;
}

StorePlan draw_plan(const Simulation& sim, bool sees_steps) {
  const Random random = sim.random().child("plan");
  const Scenario& scenario = sim.scenario();
  const std::vector<LinkOptions> links = sim.links();
  StorePlan plan;
  plan.sees_steps = sees_steps;
  plan.by_name = random.stream("listing").chance(1, 5);
  plan.has_administrator = sim.parameters().count("administrators") > 0;
  plan.has_fast_links =
      round_trip(links) < milliseconds(5) && std::ranges::all_of(links, is_flawless);
  plan.compares_with_log = sees_steps && random.stream("clients").chance(9, 10);
  const bool can_be_inspected = plan.has_administrator && plan.compares_with_log &&
                                plan.has_fast_links && !plan.by_name && !scenario.disk &&
                                scenario.broken.empty() && sim.parameters().count("tls") == 0;
  plan.is_inspected = can_be_inspected && random.stream("inspection").chance(2, 5);
  plan.features = draw_features(plan, random.stream("features"));
  return plan;
}

// Short time-outs, so that much happens in a short run, but long enough for the links.
StoreConfig draw_store(Simulation& sim) {
  constexpr std::array<Duration, 3> leader_timeout{milliseconds(100), milliseconds(200),
                                                   milliseconds(500)};
  constexpr std::array<std::int64_t, 3> heartbeats{5, 4, 3};
  constexpr std::array<std::int64_t, 4> request_timeout{2, 3, 6, 12};
  constexpr std::array<std::uint64_t, 5> log_bytes{500, 1'000, 2'000, 8'000, 100'000};
  const Random random = sim.random().child("store");
  const Duration slowest = 6 * round_trip(sim.links());
  StoreConfig store;
  store.folder = "store";
  store.client_port = client_port;
  store.leader_timeout = std::max(pick(leader_timeout, random.stream("leader")), slowest);
  store.heartbeat = store.leader_timeout / pick(heartbeats, random.stream("heartbeats"));
  store.request_timeout = store.leader_timeout * pick(request_timeout, random.stream("requests"));
  store.log_bytes = pick(log_bytes, random.stream("log"));
  return store;
}

std::string describe(const StoreConfig& store) {
  return fmt::format("heartbeats every {}, leader timeout {}, request timeout {}, log of {} bytes",
                     format_duration(store.heartbeat), format_duration(store.leader_timeout),
                     format_duration(store.request_timeout), store.log_bytes);
}

StoreService add_nodes(Simulation& sim, const StorePlan& plan, StoreMachines& machines) {
  const auto count = static_cast<std::size_t>(sim.parameters().count("nodes"));
  NodeConfig config;
  config.store = draw_store(sim);
  if (plan.is_inspected) StoreInspection::prepare(config.store);
  config.store.login_timeout = 3 * config.store.request_timeout;
  config.store.quota_bytes = plan.features.quota_bytes;
  if (!plan.compares_with_log || sim.random().stream("password").chance(7, 8))
    config.store.password = "secret";
  if (!plan.is_inspected && sim.random().stream("sentinel").chance(1, 2))
    config.store.sentinel_name = "mymaster";
  if (sim.is_logging()) sim.note(describe(config.store));
  StoreService service;
  for (std::size_t node = 0; node < count; ++node) {
    const HostId host = sim.add_host(fmt::format("n{}", node + 1));
    const Address address = sim.world().host_address(host);
    config.discovery.hosts.emplace_back(
        plan.by_name ? sim.world().host_name(host) : address.to_string(), peer_port);
    service.nodes.emplace_back(address, client_port);
    if (!plan.is_inspected) continue;
    sim.world().set_tcp(host, TcpOptions());
    sim.world().set_disk(host, DiskOptions());
  }
  config.discovery.bind_port = peer_port;
  std::shared_ptr<SimulatedTls> tls;
  const auto certify = [](SimulatedTls& authority, std::size_t node, NodeConfig& of_node) {
    of_node.store.tls = authority.certify(store::CertificateRole::member,
                                          {of_node.discovery.bind_host, of_node.store.client_host});
    of_node.store.tls.client_certificates = node % 2 == 0;
  };
  if (sim.parameters().count("tls") > 0) {
    tls = std::make_shared<SimulatedTls>(sim.random().stream("tls"));
    machines.after_move([=](std::size_t node, NodeConfig& moved) { certify(*tls, node, moved); });
    service.tls = tls->certify(store::CertificateRole::client, {"client"});
  }
  for (std::size_t node = 0; node < count; ++node) {
    config.discovery.bind_host = config.discovery.hosts[node].host;
    config.store.client_host = service.nodes[node].address.to_string();
    if (tls) certify(*tls, node, config);
    machines.add_node(config);
  }
  // Without the ledger, it is unknown whether the members that are left have a majority.
  const bool needs_all = plan.is_inspected || (plan.has_administrator && !plan.sees_steps);
  sim.core_of(needs_all ? count : count / 2 + 1);
  service.password = config.store.password;
  service.request_timeout = config.store.request_timeout;
  service.login_timeout = config.store.login_timeout;
  service.served_within =
      seconds(20) + 20 * config.store.leader_timeout + 4 * service.request_timeout;
  return service;
}

void watch(Simulation& sim, const StoreMachines& machines, StoreReplicas& replicas,
           const StoreClients& clients) {
  const auto is_current = [&machines, &replicas](std::size_t node) {
    return replicas.is_current(node) || !machines.gets_entries(node);
  };
  sim.eventually(
      "all nodes have the same data", 3 * clients.service.served_within,
      [&machines, &clients, is_current] {
        return clients.service.is_hopeless() ||
               (clients.all_finished() && std::ranges::all_of(machines.healthy(), is_current));
      },
      [&replicas] { return replicas.describe(); });
  sim.role("leader", [&replicas] {
    std::vector<ProcessId> leaders;
    if (replicas.has_leader()) leaders.push_back(static_cast<ProcessId>(replicas.latest_leader()));
    return leaders;
  });
  sim.describe_messages(&store::election_text, peer_port);
  sim.counter("leaders", [&replicas] { return replicas.leaders(); });
  sim.counter("entries", [&replicas] { return replicas.entries(); });
  sim.counter("restarts with data", [&replicas] { return replicas.restarts(); });
  sim.counter("snapshots restored", [&replicas] { return replicas.restored(); });
  sim.counter("audits of a disk", [&replicas] { return replicas.audits(); });
  sim.counter("runs that end without a majority",
              [&clients] { return std::uint64_t{clients.service.is_hopeless() ? 1U : 0U}; });
  sim.sometimes("a node failed and started again");
}

void count_features(Simulation& sim, const StoreWorkload& workload) {
  sim.counter("keys expired", [&workload] { return workload.expired; });
  sim.counter("transactions aborted by WATCH", [&workload] { return workload.aborted; });
  sim.counter("writes at the quota", [&workload] { return workload.at_quota; });
  sim.counter("full scans", [&workload] { return workload.scans; });
  sim.counter("messages to subscribers", [&workload] { return workload.messages; });
}

// Leases end within a failover, or outlast one.
void use_lock(Simulation& sim, StoreClients& clients) {
  constexpr std::array<std::int64_t, 4> lease_ms{40, 200, 600, 2000};
  clients.lock.lease = milliseconds(pick(lease_ms, sim.random().stream("lease")));
  clients.lock.shortest_life = [&sim](Duration life) { return shortest_life(sim, life); };
}

// `upgrades`: of the store's own program, which also reports its steps; otherwise null.
void build(Simulation& sim, const StoreProgram& program, StoreUpgrades* upgrades) {
  const StorePlan plan = draw_plan(sim, upgrades != nullptr);
  auto& replicas =
      sim.keep<StoreReplicas>(sim, static_cast<std::size_t>(sim.parameters().count("nodes")));
  auto& machines = sim.keep<StoreMachines>(sim, replicas, program);
  StoreService service = add_nodes(sim, plan, machines);
  sim.world().add_observer(replicas);
  sim.world().add_observer(replicas.late_writes());
  sim.world().add_observer(machines);
  service.is_hopeless = machines.lacks_majority(plan.sees_steps, plan.has_administrator);
  StoreWorkload* workload = nullptr;
  StoreClientProgram client;
  if (plan.compares_with_log) {
    workload = &sim.keep<StoreWorkload>(sim, replicas, plan.features);
    count_features(sim, *workload);
    client = [workload](Env& env, StoreClients& all, std::size_t number) {
      return run_checked_client(env, &all, workload, number);
    };
    if (upgrades != nullptr && plan.has_administrator &&
        sim.random().stream("old nodes").chance(1, 5))
      upgrades->plan(machines, *workload);
  }
  StoreClients& clients = add_store_clients(sim, std::move(service), client);
  machines.after_move([&sim, &clients](std::size_t node, NodeConfig&) {
    clients.service.nodes[node].address = sim.world().host_address(static_cast<HostId>(node));
  });
  if (plan.sees_steps && !plan.compares_with_log) {
    clients.late_writes = &replicas.late_writes();
    clients.late_writes->read_log(replicas.ledger());
  }
  if (plan.features.locks) use_lock(sim, clients);
  if (plan.has_administrator) {
    add_store_administrator(
        {sim, machines, replicas, clients},
        {plan.sees_steps && !plan.by_name, plan.is_inspected ? workload : nullptr});
  }
  watch(sim, machines, replicas, clients);
}

}  // namespace

WorldDescription store_world() {
  WorldDescription world = store_world_of(nullptr);
  // On a minority of the hosts. Only the ledger knows whether the others are a majority.
  world.faults.add(FaultKind::damage);
  world.faults.add(FaultKind::new_disk);
  world.build = [](Simulation& sim) {
    auto& upgrades = sim.keep<StoreUpgrades>(sim);
    const auto run = [&upgrades](Env& env, NodeConfig config, store::StoreObserver* observer) {
      return store::run_store(env, std::move(config), nullptr, observer,
                              upgrades.versions_at_start());
    };
    build(sim, run, &upgrades);
    // What the nodes report through `Env::probes`.
    for (const char* const name :
         {"leader elected", "voted", "log entries overwritten", "snapshot taken",
          "snapshot arriving", "snapshot installed", "snapshot not delivered",
          "data version raised", "tick at a deadline", "read waits for a tick", "script paused",
          "write put off", "contact lost", "late write refused", "long request paused"}) {
      sim.sometimes(name);
    }
    if (sim.parameters().count("administrators") == 0) return;
    for (const char* const name : {"members changed", "asked to lead"}) sim.sometimes(name);
    if (sim.parameters().count("tls") == 0) sim.sometimes("store inspected");
  };
  return world;
}

WorldDescription store_world_of(StoreProgram program) {
  WorldDescription world;
  world.name = "store";
  world.about = "the replicated store and its clients: no acknowledged write is lost";
  world.parameters = {
      Parameter::count("nodes", "Members of the store", 3, 1, 9)
          .drawn_from({3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 4, 2, 1}),
      Parameter::count("clients", "Clients", 4, 1, 16).drawn_from({3, 4, 5}),
      Parameter::count("administrators", "Clients that change the members", 1, 0, 1)
          .drawn_from({0, 1, 1, 1}),
      Parameter::count("audits", "1: also check what a power loss would leave on each disk", 1, 0,
                       1),
      Parameter::count("tls", "1: members and clients use TLS", 0, 0, 1)};
  world.build = [program = std::move(program)](Simulation& sim) { build(sim, program, nullptr); };
  world.duration = seconds(6);
  world.storage = true;
  return world;
}

}  // namespace piccolo::sim
