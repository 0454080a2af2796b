// `Simulation::describe_messages`, in the log and in the exports.

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/node/world/store_world.hpp"
#include "piccolo/sim.hpp"
#include "piccolo/sim/detail/log_printer.hpp"
#include "piccolo/sim/run_world.hpp"
#include "recorded.hpp"
#include "results/failure_text.hpp"
#include "workers/perform.hpp"

namespace piccolo::sim {
namespace {

using test::contains_text;
using Describer = std::function<std::string(std::string_view)>;

Task<void> read_both_kinds(Env& env) {
  Listener listener = env.network.listen(7000).value();
  auto socket = env.network.bind_datagram(Endpoint(Address(), 7001)).value();
  auto stream = co_await listener.accept();
  co_await stream.value().read_line();
  co_await stream->read_line();
  std::array<std::byte, 64> buffer{};
  co_await socket.receive_from(buffer);
}

Task<void> write_both_kinds(Env& env) {
  auto stream = co_await env.network.connect("10.0.0.1", 7000);
  co_await stream.value().write_line("the first vote");
  co_await stream->write_line("the second vote");
  auto socket = env.network.bind_datagram(Endpoint()).value();
  const Endpoint server(stream->remote_endpoint().address, 7001);
  const std::string_view ping = "ping";
  co_await socket.send_to(std::as_bytes(std::span(ping)), server);
}

// Two lines and a datagram from a client to a server.
struct Conversation {
  explicit Conversation(const Describer& text, bool is_split = false, std::uint16_t port = 0)
      : world{"talk", "", {}, nullptr, std::chrono::seconds(1), FaultSet::none()}, scenario(world) {
    world.build = [=](Simulation& sim) {
      sim.options().link = LinkOptions();
      sim.add_node(sim.add_host("server"), "server", &read_both_kinds);
      const ProcessId client = sim.add_client("client", &write_both_kinds);
      if (is_split) sim.world().inject(ShortIo{sim.world().process_host(client)}).detach();
      if (text) sim.describe_messages(text, port);
    };
  }

  std::string log() const {
    std::string text;
    LogPrinter printer([&text](std::string_view line) { (text += line) += '\n'; }, LogLevel::info);
    CHECK_FALSE(run_world(world, scenario, 1, &printer).violation);
    return text;
  }

  WorldDescription world;
  Scenario scenario;
};

std::string in_parentheses(std::string_view bytes) {
  return "(" + std::string(bytes.substr(0, bytes.find('\n'))) + ")";
}

TEST_CASE("the log shows the text of each message, where it is sent and where it is received") {
  const std::string log = Conversation(&in_parentheses).log();
  CHECK_THAT(log, contains_text("wrote (the first vote) to 10.0.0.1:7000\n"));
  CHECK_THAT(log, contains_text("read (the first vote)"));
  CHECK_THAT(log, contains_text("(the second vote) from 10.0.0.2:"));
  CHECK_THAT(log, contains_text("sent (ping) to 10.0.0.1:7001\n"));
  CHECK_THAT(log, contains_text("received (ping) from 10.0.0.2:"));

  const std::string of_one_port = Conversation(&in_parentheses, false, 7001).log();
  CHECK(of_one_port.contains("(ping)"));
  CHECK_FALSE(of_one_port.contains("vote"));
}

TEST_CASE("a message is described once and as a whole, even if the kernel takes it in parts") {
  std::vector<std::string> calls;
  const auto remember = [&calls](std::string_view bytes) { return calls.emplace_back(bytes); };
  const std::string log = Conversation(remember, true).log();
  CHECK(calls == std::vector<std::string>{"the first vote\n", "the second vote\n", "ping"});
  CHECK_THAT(log, contains_text("wrote part of the "));
  CHECK_THAT(log, contains_text("wrote rest of the "));
}

TEST_CASE("describing messages does not change a run, and only happens if it is watched") {
  int calls = 0;
  const Conversation described([&calls](std::string_view) { return std::to_string(++calls); });
  const Conversation plain(nullptr);
  const std::uint64_t hash = run_world(plain.world, plain.scenario, 1).trace_hash;
  CHECK(run_world(described.world, described.scenario, 1).trace_hash == hash);
  CHECK(calls == 0);
  CHECK(record_world(described.world, described.scenario, 1).result.trace_hash == hash);
  CHECK(calls == 3);
}

TEST_CASE("the text of a message is one short printable line") {
  const auto wild = [](std::string_view) { return "\x1b[2J\n\xff" + std::string(100'000, 'x'); };
  CHECK_THAT(Conversation(wild).log(),
             contains_text("wrote \\x1b[2J\\n\\xff" + std::string(194, 'x') + "... to "));
}

TEST_CASE("an exception takes the place of the text of a message") {
  const auto fails = [](std::string_view) -> std::string { throw std::runtime_error("no tag"); };
  CHECK_THAT(Conversation(fails).log(),
             contains_text("sent [describe_messages threw for 4 bytes: no tag] to "));
}

TEST_CASE("exports show the texts of messages") {
  const Conversation talk([](std::string_view bytes) { return "<\"" + in_parentheses(bytes); });
  const Recording run = record_world(talk.world, talk.scenario, 1);
  const std::string diagram =
      test::written([&](const ByteSink& sink) { write_mermaid(run, DiagramWindow(), sink); });
  const std::string trace = test::written([&](const ByteSink& sink) { write_perfetto(run, sink); });
  const std::string capture = test::written([&](const ByteSink& sink) { write_pcapng(run, sink); });
  for (const std::string message : {"(the first vote)", "(ping)"}) {
    CHECK_THAT(diagram, contains_text(" #60;#34;" + message));
    CHECK_THAT(trace, contains_text(R"("name":"<\")" + message));
    CHECK_THAT(test::jsonl_of(run), contains_text(R"("message":"<\")" + message));
    CHECK(capture.contains("<\"" + message));
  }
}

TEST_CASE("a text is followed through a world, also if only a description has it") {
  const auto path_of = [](const Conversation& talk, const std::string& text) {
    return path_text(follow_text({talk.world, talk.scenario}, 1, text).path);
  };
  CHECK_THAT(path_of(Conversation(nullptr), "second"),
             contains_text("client -> server: the second vote"));
  CHECK_THAT(path_of(Conversation(nullptr, true), "second vote"),
             contains_text("client -> server: "));
  CHECK(path_of(Conversation(nullptr), "ping").ends_with("client -> server: ping"));
  const Conversation sizes(
      [](std::string_view bytes) { return "size " + std::to_string(bytes.size()); });
  CHECK(path_of(sizes, "16").ends_with("client -> server: size 16"));
}

TEST_CASE("the world of the store describes its elections") {
  const WorldDescription world = store_world();
  Scenario scenario(world);
  scenario.faults = FaultSet::none();
  scenario.duration = std::chrono::seconds(2);
  const Recording run = record_world(world, scenario, 1);
  CHECK(std::ranges::any_of(run.packets, [](const RecordedPacket& packet) {
    return packet.message.contains("RequestVote term ");
  }));
}

}  // namespace
}  // namespace piccolo::sim
