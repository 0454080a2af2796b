#include "property.hpp"
#include "summary.hpp"
#include "workers/worker_messages.hpp"

namespace piccolo::campaign_test {
namespace {

Duration any_time() { return Duration(*rc::gen::arbitrary<std::int64_t>()); }

std::vector<sim::NamedCount> any_counts() {
  std::vector<sim::NamedCount> counts(*rc::gen::inRange<std::size_t>(0, 4));
  for (auto& count : counts) {
    count.name = *rc::gen::arbitrary<std::string>();
    count.value = *rc::gen::arbitrary<std::uint64_t>();
  }
  return counts;
}

sim::RunResult any_result() {
  sim::RunResult run;
  run.seed = *rc::gen::arbitrary<std::uint64_t>();
  run.trace_hash = *rc::gen::arbitrary<std::uint64_t>();
  run.totals.runs = *rc::gen::inRange<std::uint64_t>(0, 1000);
  run.totals.events = *rc::gen::arbitrary<std::uint64_t>();
  run.totals.virtual_time = any_time();
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    auto& count = run.totals.faults[static_cast<FaultKind>(kind)];
    count.injected = *rc::gen::inRange<std::uint64_t>(0, 300);
    count.observed = *rc::gen::arbitrary<std::uint64_t>();
  }
  run.totals.counters = any_counts();
  run.totals.sometimes = any_counts();
  run.totals.sites.resize(*rc::gen::inRange<std::size_t>(0, 4));
  for (auto& site : run.totals.sites) {
    site = {*rc::gen::arbitrary<std::string>(), *rc::gen::arbitrary<std::uint64_t>(),
            *rc::gen::arbitrary<std::uint64_t>()};
  }
  run.totals.fingerprint = *rc::gen::arbitrary<std::uint64_t>();
  if (!*rc::gen::arbitrary<bool>()) return run;
  run.violation =
      sim::Violation{*rc::gen::arbitrary<std::string>(), *rc::gen::arbitrary<std::string>(),
                     any_time(), *rc::gen::arbitrary<bool>()};
  return run;
}

}  // namespace

TEST_CASE("a reply is read as it was written") {
  rc::prop("any reply", [] {
    sim::ReplyMessage reply;
    reply.run = *rc::gen::arbitrary<std::uint64_t>();
    reply.took = any_time();
    reply.errors = *rc::gen::arbitrary<std::string>();
    reply.reply.result = any_result();
    std::string bytes;
    sim::append(reply, bytes);
    sim::append(sim::ReplyMessage(), bytes);
    std::string_view rest = bytes;
    const auto back = sim::take_reply(rest);
    RC_ASSERT(back.has_value());
    RC_ASSERT(back->run == reply.run && back->took == reply.took && back->errors == reply.errors);
    RC_ASSERT(summary(back->reply.result) == summary(reply.reply.result));
    RC_ASSERT(sim::take_reply(rest).has_value());
    RC_ASSERT(rest.empty());
  });
}

TEST_CASE("a request is read as it was written") {
  sim::RequestMessage message{7, true, {.seed = 3, .scenario = "world = 'w'"}};
  message.request.branches = {{Duration(5), 9}};
  message.request.wants.value = "order 7";
  message.request.checkpoints = {Duration(3)};
  std::string bytes;
  sim::append(message, bytes);
  std::string_view rest = bytes;
  const auto back = sim::take_request(rest);
  REQUIRE(back.has_value());
  CHECK(back->run == 7);
  CHECK(back->keep_log);
  CHECK(back->request.seed == 3);
  CHECK(back->request.scenario == "world = 'w'");
  CHECK(back->request.branches == message.request.branches);
  CHECK(back->request.wants.value == "order 7");
  CHECK(back->request.checkpoints == message.request.checkpoints);
}

TEST_CASE("an incomplete reply is not read, and other bytes are refused") {
  rc::prop("incomplete replies", [] {
    sim::ReplyMessage reply;
    reply.reply.result = any_result();
    std::string bytes;
    sim::append(reply, bytes);
    std::string_view part(bytes.data(), *rc::gen::inRange<std::size_t>(0, bytes.size()));
    RC_ASSERT(!sim::take_reply(part));
  });
  std::string_view short_message("\1\0\0\0x", 5);
  CHECK_THROWS_AS(sim::take_reply(short_message), std::runtime_error);
}

}  // namespace piccolo::campaign_test
