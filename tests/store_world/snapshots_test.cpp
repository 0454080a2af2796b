// Snapshots on full and slow disks.

#include <algorithm>
#include <string>
#include <utility>

#include "catch.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/links.hpp"
#include "scripted_client.hpp"
#include "scripted_store.hpp"

namespace piccolo::test {
namespace {

using namespace std::chrono_literals;

StoreConfig short_log() {
  StoreConfig config;
  config.log_bytes = 1000;
  return config;
}

// Leads node 0 for a moment, and sends it a snapshot in which `color` is `green`.
class SnapshotSender final : private store::LinkHandler {
 public:
  SnapshotSender(Env& env, World& world) : env_(env), world_(world), links_(env, *this, hello()) {}

  enum class Plan { complete, one_slice, stalled_slice };

  Task<void> run(Plan plan) {
    const HostPort node(world_.host_address(0).to_string(), DiscoveryConfig().bind_port);
    links_.set_members({node});
    Scope tasks(env_.executor);
    tasks.spawn(links_.run(env_.network.listen(Endpoint(world_.host_address(1), 1)).value()));
    co_await env_.clock.sleep_for(1s);
    co_await send(plan);
    tasks.cancel();
    co_await tasks.join();
  }

 private:
  static store::Hello hello() {
    store::Hello hello;
    hello.server = 1;
    hello.data_version = store::newest_data_version;
    return hello;
  }

  static std::string content() {
    std::string request;
    store::append_request(request, {"SET", "color", "green"});
    store::Keyspace keyspace;
    std::string text;
    store::Reply reply(text);
    keyspace.execute(request, reply);
    keyspace.begin_snapshot();
    std::string slice;
    keyspace.next_slice(slice);
    return slice;
  }

  Task<void> send(Plan plan) {
    const store::MemberStatus node = links_.members().front();
    const raft::ServerId to = node.hello.value().server;
    const raft::Position last{100, 9};
    raft::InstallSnapshot install;
    install.snapshot.last_included = last;
    install.snapshot.configuration.servers.push_back({to, node.address.to_string(), true});
    links_.send({1, to, last.term, install});
    const std::string slice = content();
    Task<Result<void>> first = links_.deliver(to, last, 0, slice);
    Result<void> sent = co_await with_timeout(env_.clock, 100ms, std::move(first));
    CHECK(sent.has_value() == (plan != Plan::stalled_slice));
    if (plan != Plan::complete) co_return;
    // The node waits until its new term is durable. The rest arrives meanwhile.
    const InjectedFault stalled = world_.inject(StalledDisk{0});
    links_.send({1, to, last.term, raft::AppendEntries()});
    if (sent) sent = co_await links_.deliver(to, last, slice.size(), "");
    CHECK(sent);
    links_.send({1, to, last.term, install});
    co_await env_.clock.sleep_for(100ms);
  }

  void received(raft::Message) override {}
  Task<bool> received(raft::ServerId, store::SnapshotSlice) override { co_return false; }
  Task<store::ForwardResult> execute(raft::ServerId, store::ForwardedRequest) override {
    co_return store::ForwardResult();
  }
  void changed(const store::MemberStatus&) override {}

  Env& env_;
  World& world_;
  store::Links links_;
};

Task<void> send_snapshot(Env& env, World* world, SnapshotSender::Plan plan) {
  SnapshotSender sender(env, *world);
  co_await sender.run(plan);
}

}  // namespace

TEST_CASE("a complete snapshot is installed even if the next one is announced first") {
  ScriptedStore store(1);
  store.run_client([&store](Env& env) {
    return send_snapshot(env, &store.world, SnapshotSender::Plan::complete);
  });
  CHECK(store.ask(0, {"GET", "color"}) == "green");
}

TEST_CASE("the file of a snapshot whose sender has gone is removed") {
  using Plan = SnapshotSender::Plan;
  const Plan plan = GENERATE(Plan::one_slice, Plan::stalled_slice);
  // Whether a canceled operation has created the file is random, and depends on the earlier ones.
  for (int attempt = 0;; ++attempt) {
    REQUIRE(attempt < 30);
    ScriptedStore store(1, short_log());
    const auto unfinished = [&store] {
      return std::ranges::count_if(
          changed_files(take_image_of_process(store.world, 0)),
          [](const ChangedFile& file) { return file.path.contains("/new."); });
    };
    for (int write = 0; write < attempt; ++write) store.ask(0, {"DEL", "key"});
    InjectedFault stalled;
    if (plan == Plan::stalled_slice) stalled = store.world.inject(StalledDisk{0});
    store.run_client([&](Env& env) { return send_snapshot(env, &store.world, plan); });
    store.run_for(1s);
    stalled.heal();
    store.run_for(1s);
    if (unfinished() == 0) continue;
    for (int write = 0; write < 200; ++write)
      REQUIRE(store.ask(0, {"SET", "key", "value"}) == "OK");
    store.run_for(1s);
    CHECK(unfinished() == 0);
    return;
  }
}

TEST_CASE("a node with a full disk pauses between attempts to take a snapshot") {
  ScriptedStore store(1, short_log());
  InjectedFault full = store.world.inject(FullDisk{0});
  const std::string value(1000, 'v');
  REQUIRE(store.ask(0, {"SET", "key", value}) == "OK");  // the log has reserved space
  for (int read = 0; read < 200; ++read) REQUIRE(store.ask(0, {"GET", "key"}) == value);
  CHECK(store.disk_errors < 10);
  CHECK(store.probes["snapshot taken"] == 0);
  full.heal();
  store.run_for(2s);
  CHECK(store.probes["snapshot taken"] == 1);
}

TEST_CASE("a leader pauses between attempts to send a snapshot to a full disk") {
  ScriptedStore store(3, short_log());
  store.world.kill(2);
  const std::string value(1000, 'v');
  for (int write = 0; write < 10; ++write) REQUIRE(store.ask(0, {"SET", "key", value}) == "OK");
  InjectedFault full = store.world.inject(FullDisk{2});
  store.world.start(2);
  store.run_for(5s);
  CHECK(store.probes["snapshot not delivered"] > 0);
  CHECK(store.probes["snapshot not delivered"] <= 10);
  full.heal();
  store.run_for(2s);
  CHECK(store.probes["snapshot installed"] == 1);
}

TEST_CASE("a member needs only one snapshot to catch up while clients write") {
  ScriptedStore store(3, short_log());
  store.world.kill(2);
  const std::string value(10'000, 'v');
  const auto write_all_keys = [&] {  // 1 MB in two seconds
    for (int key = 0; key < 100; ++key) {
      REQUIRE(store.ask(0, {"SET", std::to_string(key), value}) == "OK");
      store.run_for(18ms);
    }
  };
  write_all_keys();
  store.world.inject(Throttle{0, 2, 900'000}).detach();
  store.world.start(2);
  for (int time = 0; time < 4; ++time) write_all_keys();
  CHECK(store.probes["snapshot installed"] == 1);
}

// Otherwise forwarded writes could take all tasks of its links, which then refuse the snapshot.
TEST_CASE("writes end on a former leader that waits for a snapshot") {
  StoreConfig config = short_log();
  config.request_timeout = 10s;
  ScriptedStore store(3, config);
  ScriptedClient client(store, store.world.add_host("app"), 0);
  const InjectedFault stalled = store.world.inject(StalledDisk{0, "snapshots/*"});
  {
    const InjectedFault from_second = store.world.inject(Partition{0, 1});
    const InjectedFault from_third = store.world.inject(Partition{0, 2});
    client.send("SET key old");
    store.run_for(3s);
    for (int write = 0; write < 20; ++write)
      REQUIRE(store.ask(1, {"SET", "key", std::string(500, 'v')}) == "OK");
  }
  CHECK(client.next() == "closed");
  store.run_for(10s);
  CHECK(store.probes["snapshot arriving"] > 0);
}

}  // namespace piccolo::test
