// Two servers and a client without faults.

#include "piccolo/node/store/links.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "links/codec.hpp"
#include "links/frame.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"
#include "property.hpp"
#include "toy.hpp"

namespace piccolo::test {
namespace {

using store::ForwardResult;
using store::Hello;
using store::LinkOptions;
using store::Links;
using store::MemberStatus;
using Outcome = ForwardResult::Outcome;

constexpr std::uint16_t members_port = 7000;

// What one server does, and what happens to it. Requests begin with a word that says what to do.
struct Server final : store::LinkHandler {
  explicit Server(raft::ServerId id) {
    hello.server = id;
    hello.client_address = fmt::format("n{}:6379", id);
  }

  void received(raft::Message message) override {
    for (const MemberStatus& member : links->members()) {
      if (member.hello && member.hello->server == message.from)
        clusters.push_back(member.hello->cluster);
    }
    messages.push_back(std::move(message));
  }
  Task<bool> received(raft::ServerId, store::SnapshotSlice slice) override {
    const bool accepted = slice.offset == content.size();
    if (accepted) content += slice.data;
    co_return accepted;
  }
  Task<ForwardResult> execute(raft::ServerId from, store::ForwardedRequest request) override {
    ++executed;
    if (request.requests == "refuse") co_return ForwardResult(Outcome::not_executed);
    if (request.requests == "large") {
      co_return ForwardResult(Outcome::answered, std::string(options.frame_bytes, 'x'));
    }
    if (request.requests == "wait") {
      const auto slept = co_await env->clock.sleep_for(seconds(1));
      if (!slept) co_return ForwardResult(Outcome::unknown);
    }
    co_return ForwardResult(Outcome::answered,
                            fmt::format("{} {} {} {} {}", from, request.requests, request.writes,
                                        request.count, request.resp_version));
  }
  void changed(const MemberStatus& member) override {
    if (!members.empty()) return;  // the run ends
    changes.push_back(fmt::format("{} {}", member.address, member.connected ? "up" : "down"));
  }

  // Set before the run:
  Hello hello;
  LinkOptions options;
  std::vector<HostPort> hosts{{"n1", members_port}, {"n2", members_port}};
  Task<void> (*action)(Env&, Server&) = nullptr;  // begins when all servers are connected
  // The results:
  std::vector<raft::Message> messages;
  std::vector<std::uint64_t> clusters;  // of the sender of each message, when it arrived
  std::string content;
  int executed = 0;
  std::vector<std::string> changes;
  std::vector<MemberStatus> members;  // at the end
  std::vector<std::string> results;   // of the action
  // During the run:
  Env* env = nullptr;
  Links* links = nullptr;
};

Task<void> act(Env& env, Server* server) {
  const auto slept = co_await env.clock.sleep_for(seconds(1));
  if (slept && server->action != nullptr) co_await server->action(env, *server);
  const auto stopped = co_await env.clock.sleep_until(TimePoint(milliseconds(4900)));
  if (stopped) server->members = server->links->members();
}

Task<void> serve(Env& env, Server* server) {
  Links links(env, *server, server->hello, server->options);
  server->env = &env;
  server->links = &links;
  links.set_members(server->hosts);
  auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), members_port));
  REQUIRE(listener);
  Scope tasks(env.executor);
  tasks.spawn(links.run(std::move(*listener)));
  tasks.spawn(act(env, server));
  co_await tasks.join();
}

// Runs the servers for five seconds, and gives the lines that they have logged.
std::vector<std::string> run(std::vector<Server*> servers, Program client = nullptr) {
  const Toy toy(
      [&](Simulation& sim) {
        for (std::size_t i = 0; i < servers.size(); ++i) {
          const std::string name = fmt::format("n{}", i + 1);
          Server* const server = servers[i];
          sim.add_node(sim.add_host(name), name, [server](Env& env) { return serve(env, server); });
        }
        if (client) sim.add_client("c1", client);
      },
      FaultSet::none(), seconds(5));
  std::vector<std::string> lines;
  sim::LogPrinter printer([&lines](std::string_view line) { lines.emplace_back(line); },
                          LogLevel::info);
  const auto result = toy.run(1, &printer);
  if (result.violation) FAIL(result.violation->invariant << ": " << result.violation->detail);
  return lines;
}

long lines_with(const std::vector<std::string>& lines, std::string_view text) {
  return std::ranges::count_if(
      lines, [text](const std::string& line) { return line.find(text) != std::string::npos; });
}

raft::Message message_to(raft::ServerId from, raft::ServerId to, raft::Term term = 1) {
  raft::Message message;
  message.from = from;
  message.to = to;
  message.term = term;
  return message;
}

TEST_CASE("links: each server learns who is at each address") {
  Server n1(11);
  Server n2(12);
  n1.hosts.emplace_back("n3", members_port);
  n2.hello.fresh = false;
  run({&n1, &n2});
  REQUIRE(n1.members.size() == 3);
  CHECK(n1.members[0].hello == n1.hello);
  CHECK(n1.members[0].connected);
  CHECK(n1.members[1].hello == n2.hello);
  CHECK(n1.members[1].problem.empty());
  CHECK_FALSE(n1.members[2].hello);
  CHECK_FALSE(n1.members[2].connected);
  CHECK(n1.members[2].problem == "host_not_found");
  CHECK(n1.changes == std::vector<std::string>{"n1:7000 up", "n2:7000 up"});
}

// Starts two servers, of which `n1` knows only `n2`.
void start_pair(World& world, Server& n1, Server& n2) {
  n1.hosts = {{"n2", members_port}};
  for (Server* const server : {&n1, &n2}) {
    const char* const name = server == &n1 ? "n1" : "n2";
    world.start(world.add_process(world.add_host(name), name,
                                  [server](Env& env) { return serve(env, server); }));
  }
}

TEST_CASE("links: a connection outlasts DNS answers that lack its address family") {
  const auto changes_with = [](NameTrouble::What what, Duration time) {
    Server n1(11);
    Server n2(12);
    World world(1, WorldOptions());
    start_pair(world, n1, n2);
    CHECK(world.run_until(TimePoint(seconds(5))));
    n1.members.clear();  // so that it goes on recording changes
    world.inject(NameTrouble{1, what}).heal_at(world.now() + time);
    CHECK(world.run_until(TimePoint(seconds(90))));
    return n1.changes;
  };
  using Changes = std::vector<std::string>;
  CHECK(changes_with(NameTrouble::What::no_ipv6, seconds(80)) == Changes{"n2:7000 up"});
  CHECK(changes_with(NameTrouble::What::no_ipv4, seconds(80)) == Changes{"n2:7000 up"});
}

TEST_CASE("links: a member is reached although lookups take longer than `connect_timeout`") {
  Server n1(11);
  Server n2(12);
  World world(1, WorldOptions());
  start_pair(world, n1, n2);
  world.inject(NameTrouble{.host = 1, .what = NameTrouble::What::late, .late = seconds(3)})
      .detach();
  CHECK(world.run_until(TimePoint(seconds(5))));
  CHECK(n1.changes == std::vector<std::string>{"n2:7000 up"});
}

TEST_CASE("links: a server tells others what has changed") {
  Server n1(11);
  Server n2(12);
  n2.action = [](Env&, Server& self) -> Task<void> {
    self.hello.cluster = 5;
    self.hello.fresh = false;
    self.links->send(message_to(12, 11));
    self.links->set_hello(self.hello);
    self.links->send(message_to(12, 11));
    co_return;
  };
  run({&n1, &n2});
  REQUIRE(n1.members.size() == 2);
  CHECK(n1.members[1].hello == n2.hello);
  CHECK(n1.changes.size() == 3);
  CHECK(n1.clusters == std::vector<std::uint64_t>{0, 5});
}

TEST_CASE("links: servers of different clusters refuse each other, and both say so once") {
  Server n1(11);
  Server n2(12);
  n1.hello.cluster = 0xa;
  n2.hello.cluster = 0xb;
  n1.action = [](Env&, Server& self) -> Task<void> {
    self.results.emplace_back(self.links->send(message_to(11, 12)) ? "sent" : "dropped");
    co_return;
  };
  const auto lines = run({&n1, &n2});
  CHECK(n1.results == std::vector<std::string>{"dropped"});
  REQUIRE(n1.members.size() == 2);
  CHECK_FALSE(n1.members[1].connected);
  CHECK_THAT(n1.members[1].problem, contains_text("belongs to cluster 000000000000000b, this"));
  // Once for each direction.
  CHECK(lines_with(lines, "belongs to cluster 000000000000000a") == 2);
  CHECK(lines_with(lines, "belongs to cluster 000000000000000b") == 2);
  CHECK(lines_with(lines, "fix `hosts`") == 4);
}

TEST_CASE("links: a server refuses one with a copy of its files") {
  Server n1(11);
  Server copy(11);
  n1.hello.instance = 1;
  copy.hello.instance = 2;
  const auto lines = run({&n1, &copy});
  REQUIRE(n1.members.size() == 2);
  CHECK(n1.members[0].connected);
  CHECK_FALSE(n1.members[1].connected);
  CHECK(n1.members[1].conflict == store::Conflict::identity);
  CHECK(n1.changes == std::vector<std::string>{"n1:7000 up", "n2:7000 down"});
  CHECK(lines_with(lines, "runs with a copy of this member's files") == 4);
}

TEST_CASE("links: a server can answer one that it does not know") {
  Server n1(11);
  Server n2(12);
  n2.hosts = {{"n2", members_port}};
  n2.action = [](Env&, Server& self) -> Task<void> {
    self.results.emplace_back(self.links->send(message_to(12, 11)) ? "sent" : "dropped");
    self.results.emplace_back(self.links->send_back(message_to(12, 11)) ? "sent" : "dropped");
    self.results.emplace_back(self.links->send_back(message_to(12, 13)) ? "sent" : "dropped");
    co_return;
  };
  run({&n1, &n2});
  CHECK(n2.results == std::vector<std::string>{"dropped", "sent", "dropped"});
  CHECK(n1.messages.size() == 1);
}

TEST_CASE("links: two names of one server lead to one connection") {
  Server n1(11);
  Server n2(12);
  n1.hosts = {{"n2", members_port}, {"10.0.0.2", members_port}};
  run({&n1, &n2});
  REQUIRE(n1.members.size() == 2);
  const bool first = n1.members[0].connected;
  CHECK(n1.members[1].connected == !first);
  CHECK_THAT(n1.members[first ? 1 : 0].problem, contains_text("the same server as ["));
  CHECK(n1.changes.size() == 1);
}

TEST_CASE("links: connections to members that are no longer listed end") {
  Server n1(11);
  Server n2(12);
  n1.action = [](Env& env, Server& self) -> Task<void> {
    self.links->set_members({{"n1", members_port}});
    const auto slept = co_await env.clock.sleep_for(seconds(1));
    if (!slept) co_return;
    self.results.emplace_back(self.links->send(message_to(11, 12)) ? "sent" : "dropped");
    self.links->set_members({{"n2", members_port}, {"n1", members_port}});
    const auto again = co_await env.clock.sleep_for(seconds(1));
    if (!again) co_return;
    self.results.emplace_back(self.links->send(message_to(11, 12)) ? "sent" : "dropped");
  };
  run({&n1, &n2});
  CHECK(n1.results == std::vector<std::string>{"dropped", "sent"});
  CHECK(n2.messages.size() == 1);
  // The connection to itself stayed.
  CHECK(std::ranges::count(n1.changes, "n1:7000 up") == 1);
  CHECK(std::ranges::count(n1.changes, "n2:7000 up") == 2);
}

Task<void> forward(Server& self, std::string request) {
  const auto result = co_await self.links->forward(12, true, request, 3, 2);
  constexpr std::array words{"answered", "not executed", "unknown"};
  self.results.push_back(fmt::format(
      "{}: {} {}", request, words.at(static_cast<std::size_t>(result.outcome)), result.replies));
}

TEST_CASE("links: a forwarded request has one of three outcomes") {
  Server n1(11);
  Server n2(12);
  n2.options.frame_bytes = 5000;
  n1.action = [](Env&, Server& self) -> Task<void> {
    co_await forward(self, "do");
    co_await forward(self, "refuse");
    co_await forward(self, "large");
  };
  run({&n1, &n2});
  CHECK(n1.results == std::vector<std::string>{"do: answered 11 do true 3 2",
                                               "refuse: not executed ", "large: unknown "});
  CHECK(n2.executed == 3);
}

TEST_CASE("links: more requests at the same time than allowed are refused") {
  Server n1(11);
  Server n2(12);
  n2.options.forwards = 2;
  n1.action = [](Env& env, Server& self) -> Task<void> {
    Scope tasks(env.executor);
    for (int i = 0; i < 5; ++i) tasks.spawn(forward(self, "wait"));
    co_await tasks.join();
    co_await forward(self, "do");
  };
  run({&n1, &n2});
  CHECK(std::ranges::count(n1.results, "wait: not executed ") == 3);
  CHECK(std::ranges::count(n1.results, "wait: answered 11 wait true 3 2") == 2);
  CHECK(n1.results.back() == "do: answered 11 do true 3 2");
  CHECK(n2.executed == 3);
}

TEST_CASE("links: parts of a snapshot are processed one after the other") {
  Server n1(11);
  Server n2(12);
  n1.action = [](Env&, Server& self) -> Task<void> {
    for (const std::uint64_t offset : {0U, 3U, 9U}) {
      const raft::Position last{5, 2};
      const auto delivered = co_await self.links->deliver(12, last, offset, "abc");
      self.results.push_back(delivered ? "delivered" : error_name(delivered.error()));
    }
    const auto nobody = co_await self.links->deliver(13, raft::Position(), 0, "abc");
    self.results.push_back(nobody ? "delivered" : error_name(nobody.error()));
  };
  run({&n1, &n2});
  CHECK(n2.content == "abcabc");
  CHECK(n1.results ==
        std::vector<std::string>{"delivered", "delivered", "connection_refused", "not_connected"});
}

// ---- a client that is not a member, or a bad one ----

std::string framed(consensus::link::FrameKind kind, const auto& message) {
  std::string bytes;
  const auto append = [&message](std::string& to) { consensus::link::encode(to, message); };
  consensus::link::append_frame(bytes, kind, 1'000'000, append);
  return bytes;
}

std::string introduction(std::uint16_t newest = 1) {
  Hello hello;
  hello.server = 66;
  consensus::link::Introduction introduction(hello);
  introduction.versions = {newest, newest};
  return framed(consensus::link::FrameKind::hello, introduction);
}

// Sends the bytes to n1, and reads until the connection ends.
Task<void> send_bytes(Env& env, std::string bytes, std::string* end) {
  const auto slept = co_await env.clock.sleep_for(seconds(1));
  const auto found = co_await env.network.resolve("n1", members_port);
  if (!slept || !found) co_return;
  const auto target = std::ranges::find_if(
      *found, [](const Endpoint& endpoint) { return endpoint.address.is_v4(); });
  auto stream = co_await env.network.connect(*target);
  if (!stream) co_return;
  const auto written = co_await write_all(*stream, std::as_bytes(std::span(bytes)));
  if (!written) co_return;
  std::array<std::byte, 1000> buffer;
  for (;;) {
    const auto got = co_await stream->read_some(buffer);
    if (got && *got > 0) continue;
    *end = got ? "closed" : error_name(got.error());
    *end +=
        " after " + format_duration(env.clock.now().time_since_epoch() / seconds(1) * seconds(1));
    co_return;
  }
}

std::vector<std::string> run_with_bytes(const std::string& bytes, std::string* end) {
  Server n1(11);
  Server n2(12);
  n1.action = [](Env& env, Server& self) -> Task<void> {
    const auto slept = co_await env.clock.sleep_for(seconds(1));
    if (slept) self.links->send(message_to(11, 12));
  };
  auto lines = run({&n1, &n2}, [=](Env& env) { return send_bytes(env, bytes, end); });
  // The others do not notice.
  CHECK(n2.messages.size() == 1);
  CHECK(n1.messages.empty());
  CHECK(n1.changes.size() == 2);
  return lines;
}

TEST_CASE("links: whoever is not a member is disconnected, and the log says what to do") {
  std::string end;
  const auto redis = run_with_bytes("*1\r\n$4\r\nPING\r\n*1\r\n$4\r\nPING\r\n", &end);
  CHECK(end == "closed after 1s");
  CHECK(lines_with(redis, "is not using the peer protocol; clients connect to [n11:6379]") == 1);
  const auto later = run_with_bytes(introduction(10), &end);
  CHECK(end == "closed after 1s");
  CHECK(lines_with(
            later,
            "supports protocol versions 10 to 10, this member 1 to 9; upgrade this member") == 1);
  run_with_bytes("", &end);
  CHECK(end == "closed after 2s");
}

TEST_CASE("links: a member that sends something wrong is disconnected") {
  using consensus::link::FrameKind;
  std::string end;
  // With a correct message, it stays until it has been silent for too long.
  Server n1(11);
  const auto silent = introduction() + framed(FrameKind::raft, message_to(66, 11));
  run({&n1}, [&](Env& env) { return send_bytes(env, silent, &end); });
  CHECK(end == "closed after 3s");
  CHECK(n1.messages.size() == 1);

  run_with_bytes(introduction() + framed(FrameKind::raft, message_to(12, 11)), &end);
  CHECK(end == "closed after 1s");
  run_with_bytes(introduction() + framed(FrameKind::raft, message_to(66, 12)), &end);
  CHECK(end == "closed after 1s");
  run_with_bytes(introduction() + framed(FrameKind::reply, message_to(66, 11)), &end);
  CHECK(end == "closed after 1s");
  run_with_bytes(introduction() + framed(FrameKind::snapshot, message_to(66, 11)), &end);
  CHECK(end == "closed after 1s");
  std::string damaged = introduction() + framed(FrameKind::raft, message_to(66, 11));
  damaged.back() = static_cast<char>(damaged.back() + 1);
  run_with_bytes(damaged, &end);
  CHECK(end == "closed after 1s");
}

// ---- a member that does not read ----

// Introduces itself, and then only sends introductions.
Task<void> never_reads(Env& env) {
  auto listener = env.network.listen(Endpoint(Address::any(Address::Family::v4), members_port));
  if (!listener) co_return;
  auto stream = co_await listener->accept();
  while (stream) {
    const std::string hello = introduction();
    const auto written = co_await write_all(*stream, std::as_bytes(std::span(hello)));
    const auto slept = co_await env.clock.sleep_for(milliseconds(200));
    if (!written || !slept) co_return;
  }
}

TEST_CASE("links: messages for a member that does not read are dropped") {
  Server n1(11);
  n1.hosts = {{"n2", members_port}};
  n1.options.queue_bytes = 1'000'000;
  n1.action = [](Env& env, Server& self) -> Task<void> {
    raft::Message large = message_to(11, 66);
    const auto data = std::make_shared<const std::string>(100'000, 'x');
    large.body = raft::AppendEntries{{}, {{1, raft::Entry::Kind::command, data}}, 0, 0};
    int sent = 0;
    for (int i = 0; i < 1000; ++i) {
      if (self.links->send(large)) ++sent;
      const auto slept = co_await env.clock.sleep_for(milliseconds(1));
      if (!slept) co_return;
    }
    self.results.push_back(std::to_string(sent));
    const auto result = co_await self.links->forward(66, false, "do", 1, 2);
    self.results.emplace_back(result.outcome == Outcome::not_executed ? "not executed" : "sent");
  };
  const Toy toy(
      [&n1](Simulation& sim) {
        sim.add_node(sim.add_host("n1"), "n1", [&n1](Env& env) { return serve(env, &n1); });
        sim.add_node(sim.add_host("n2"), "n2", [](Env& env) { return never_reads(env); });
      },
      FaultSet::none(), seconds(5));
  CHECK(toy.verdict() == "passed");
  REQUIRE(n1.results.size() == 2);
  // The queue, and what the kernels keep: up to 6 MB here and 4 MB there.
  const int sent = std::stoi(n1.results[0]);
  CHECK(sent >= 10);
  CHECK(sent <= 110);
  CHECK(n1.results[1] == "not executed");
}

}  // namespace
}  // namespace piccolo::test
