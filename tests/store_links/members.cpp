#include "members.hpp"

#include <fmt/format.h>

#include <charconv>
#include <memory>
#include <utility>

#include "links/codec.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/sim/simulation.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using store::ForwardResult;
using Outcome = ForwardResult::Outcome;

constexpr std::uint16_t link_port = 7000;

std::string encoded_raft(const raft::Message& message) {
  std::string text;
  consensus::link::encode(text, message);
  return text;
}

// Returns a random part of one random text. New bytes for each message would take half of the time.
std::shared_ptr<const std::string> some_data(Draws& draws) {
  constexpr std::size_t size_max = 50'000;
  static const std::string noise = [] {
    std::string text(2 * size_max, '\0');
    Draws(1).fill(std::as_writable_bytes(std::span(text)));
    return text;
  }();
  const std::size_t size = draws.below(draws.chance(1, 100) ? size_max : 100);
  return std::make_shared<const std::string>(noise, draws.below(size_max), size);
}

// A number in front of other text.
std::uint64_t number_in(const std::string& text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

class Member final : public store::LinkHandler {
 public:
  Member(Env& env, Witness& witness, std::size_t self)
      : env_(env),
        witness_(witness),
        self_(self),
        draws_(env.random.stream("member")),
        links_(env, *this, hello()) {}

  Task<void> run() {
    Scope tasks(env_.executor);
    std::vector<HostPort> hosts;
    for (std::size_t member = 0; member < members_count; ++member) {
      witness_.disconnected(self_, member);
      hosts.emplace_back(fmt::format("n{}", member + 1), link_port);
    }
    links_.set_members(hosts);
    tasks.spawn(listen());
    tasks.spawn(send_messages());
    for (int client = 0; client < 3; ++client) tasks.spawn(forward_requests());
    tasks.spawn(deliver_parts());
    co_await tasks.join();
  }

 private:
  store::Hello hello() const {
    store::Hello hello;
    hello.server = self_ + 1;
    hello.client_address = fmt::format("n{}:6379", self_ + 1);
    return hello;
  }
  std::size_t other() { return (self_ + 1 + draws_.below(members_count - 1)) % members_count; }

  Task<void> listen() {
    const Endpoint all(Address::any(Address::Family::v4), link_port);
    for (;;) {
      auto listener = env_.network.listen(all);
      if (listener) co_return co_await links_.run(std::move(*listener));
      const auto slept = co_await env_.clock.sleep_for(milliseconds(100));
      if (!slept) co_return;
    }
  }

  Task<void> send_messages() {
    for (;;) {
      const auto slept =
          co_await env_.clock.sleep_for(draws_.between(Duration(0), milliseconds(50)));
      if (!slept) co_return;
      const std::size_t to = other();
      for (std::uint64_t burst = draws_.below(5); burst > 0; --burst) {
        if (links_.send(witness_.next(self_, to))) witness_.sent(self_, to);
      }
    }
  }

  Task<void> forward_requests() {
    for (;;) {
      const auto slept =
          co_await env_.clock.sleep_for(draws_.between(Duration(0), milliseconds(200)));
      if (!slept) co_return;
      const std::uint64_t request = witness_.new_request();
      std::string text = std::to_string(request);
      if (draws_.chance(1, 20)) text.append(draws_.below(100'000), ' ');
      const auto result = co_await links_.forward(other() + 1, true, text, 1, 2);
      witness_.told(request, result);
    }
  }

  Task<void> deliver_parts() {
    const std::string data(20'000, 'x');
    for (;;) {
      const auto slept = co_await env_.clock.sleep_for(milliseconds(100));
      if (!slept) co_return;
      const std::uint64_t part = witness_.new_request();
      const auto delivered = co_await links_.deliver(other() + 1, raft::Position(), part, data);
      if (delivered) witness_.delivered(part);
    }
  }

  void received(raft::Message message) override { witness_.received(message); }

  Task<bool> received(raft::ServerId, store::SnapshotSlice slice) override {
    const auto slept = co_await env_.clock.sleep_for(draws_.between(Duration(0), milliseconds(20)));
    if (!slept) co_return false;
    witness_.processed(slice.offset);
    co_return true;
  }

  Task<ForwardResult> execute(raft::ServerId, store::ForwardedRequest request) override {
    const auto before =
        co_await env_.clock.sleep_for(draws_.between(Duration(0), milliseconds(20)));
    if (!before || draws_.chance(1, 8)) co_return ForwardResult(Outcome::not_executed);
    const std::uint64_t number = number_in(request.requests);
    witness_.executed(number);
    const Duration pause = draws_.chance(1, 50) ? seconds(7) : milliseconds(draws_.below(50));
    const auto after = co_await env_.clock.sleep_for(pause);
    if (!after) co_return ForwardResult(Outcome::unknown);
    co_return ForwardResult(Outcome::answered, Witness::reply_to(number));
  }

  void changed(const store::MemberStatus& member) override {
    const std::size_t to = member.hello->server - 1;
    if (member.connected) {
      witness_.connected(self_, to);
    } else {
      witness_.disconnected(self_, to);
    }
  }

  Env& env_;
  Witness& witness_;
  std::size_t self_;
  Draws draws_;
  store::Links links_;
};

Task<void> run_member(Env& env, Witness* witness, std::size_t self) {
  Member member(env, *witness, self);
  co_await member.run();
}

void build(sim::Simulation& sim) {
  auto& witness = sim.keep<Witness>();
  for (std::size_t member = 0; member < members_count; ++member) {
    const std::string name = fmt::format("n{}", member + 1);
    sim.add_node(sim.add_host(name), name,
                 [&witness, member](Env& env) { return run_member(env, &witness, member); });
  }
  sim.always(
      "no mistake", [&witness] { return witness.mistake().empty(); },
      [&witness] { return witness.mistake(); });
  sim.eventually("all members are connected", reconnected_within,
                 [&witness] { return witness.all_connected(); });
  auto& at_heal = sim.keep<std::uint64_t>();
  sim.at_heal([&witness, &at_heal] { at_heal = witness.messages(); });
  sim.eventually("messages arrive", reconnected_within,
                 [&witness, &at_heal] { return witness.messages() > at_heal + 100; });
  sim.counter("messages", [&witness] { return witness.messages(); });
  sim.counter("answered", [&witness] { return witness.told(Outcome::answered); });
  sim.counter("not executed", [&witness] { return witness.told(Outcome::not_executed); });
  sim.counter("unknown", [&witness] { return witness.told(Outcome::unknown); });
}

}  // namespace

void Witness::connected(std::size_t from, std::size_t to) {
  if (std::exchange(connected_.at(from).at(to), true)) return;  // only its hello has changed
  const std::uint64_t number = connections_.size() + 1;
  current_.at(from).at(to) = number;
  connections_[number];
}

bool Witness::all_connected() const {
  for (const auto& from : connected_) {
    for (const bool to : from) {
      if (!to) return false;
    }
  }
  return true;
}

raft::Message Witness::next(std::size_t from, std::size_t to) const {
  const std::uint64_t connection = current_.at(from).at(to);
  const auto found = connections_.find(connection);
  const std::uint64_t before = found == connections_.end() ? 0 : found->second.sent;
  raft::Message message;
  message.from = from + 1;
  message.to = to + 1;
  message.term = (connection << 32U) + before + 1;
  Draws draws(message.term);
  raft::AppendEntries append;
  append.prev_log = {draws.next(), draws.next()};
  for (std::uint64_t left = draws.below(4); left > 0; --left) {
    append.entries.push_back({draws.next(), raft::Entry::Kind::command, some_data(draws)});
  }
  message.body = std::move(append);
  return message;
}

void Witness::received(const raft::Message& message) {
  ++messages_;
  const std::uint64_t number = message.term >> 32U;
  const auto connection = connections_.find(number);
  if (connection == connections_.end()) return report("a message on an unknown connection");
  const std::uint64_t expected = connection->second.received + 1;
  if ((message.term & 0xffff'ffffU) != expected) {
    return report(fmt::format("message {} on connection {} instead of {}",
                              message.term & 0xffff'ffffU, number, expected));
  }
  ++connection->second.received;
  // `next` depends on nothing but the numbers.
  Witness before;
  before.current_.at(message.from - 1).at(message.to - 1) = number;
  before.connections_[number].sent = expected - 1;
  if (encoded_raft(before.next(message.from - 1, message.to - 1)) != encoded_raft(message)) {
    report("a message has changed");
  }
}

std::string Witness::reply_to(std::uint64_t request) {
  return fmt::format("{} is done{}", request, std::string(request % 1000, '.'));
}

void Witness::executed(std::uint64_t request) {
  Request& known = requests_[request];
  if (++known.executed > 1) report(fmt::format("request {} is executed again", request));
  if (known.refused) report(fmt::format("request {} is executed after all", request));
}

void Witness::told(std::uint64_t request, const ForwardResult& result) {
  ++outcomes_.at(static_cast<std::size_t>(result.outcome));
  Request& known = requests_[request];
  if (result.outcome == Outcome::not_executed) {
    known.refused = true;
    if (known.executed > 0) report(fmt::format("request {} was executed after all", request));
  }
  if (result.outcome == Outcome::answered &&
      (known.executed != 1 || result.replies != reply_to(request))) {
    report(fmt::format("request {} has the wrong reply", request));
  }
}

void Witness::delivered(std::uint64_t part) {
  if (parts_[part] != 1) report(fmt::format("part {} did not arrive once", part));
}

void Witness::report(std::string mistake) {
  if (mistake_.empty()) mistake_ = std::move(mistake);
}

sim::WorldDescription members_world() {
  sim::WorldDescription world;
  world.name = "members";
  world.about = "three members of a store, connected by Links";
  world.build = build;
  world.duration = seconds(20);
  return world;
}

}  // namespace piccolo::test
