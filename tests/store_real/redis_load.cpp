#include "redis_load.hpp"

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <utility>

#include "piccolo/sim/linearizability.hpp"
#include "store/model_resp.hpp"

namespace piccolo::store_real {
namespace {

using Command = sim::StoreModel::Command;
using std::chrono::milliseconds;

constexpr std::uint32_t first_group = 1'000'000;  // after those of `sim::StoreClient`
// After so many, the clients use another key. Otherwise the check would take too long.
constexpr std::uint32_t unknown_writes_max = 6;
constexpr Duration served_within = std::chrono::seconds(30);

TimePoint now() { return TimePoint(std::chrono::steady_clock::now().time_since_epoch()); }

std::string command_of(const sim::StoreModel::Input& input) {
  const std::string key = sim::key_name(input.group, 0);
  if (input.command == Command::set) return fmt::format("SET {} {}", key, input.values[0].number);
  return (input.command == Command::get ? "GET " : "INCR ") + key;
}

}  // namespace

RedisLoad::RedisLoad(const std::vector<Endpoint>& nodes, const Random& random) {
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    for (const auto& kind : {std::pair{"hiredis", &hiredis}, std::pair{"redis-cli", &redis_cli}}) {
      const std::string name = fmt::format("{} at n{}", kind.first, node + 1);
      const Draws draws = random.child("redis", threads_.size()).stream("requests");
      threads_.emplace_back([=, this, place = nodes[node]](const std::stop_token& stop) {
        run(stop, {kind.first, name, kind.second(place)}, draws);
      });
    }
  }
}

void RedisLoad::run(const std::stop_token& stop, const Client& client, Draws draws) {
  const auto think = [&] { std::this_thread::sleep_for(milliseconds(draws.below(60))); };
  for (; !stop.stop_requested(); think()) {
    constexpr std::array commands{Command::get, Command::set, Command::add};
    Input input{.command = commands[draws.below(commands.size())], .group = current_group()};
    const auto number = static_cast<std::int64_t>(draws.below(1'000'000'000));
    if (input.command == Command::set) input.values[0] = {sim::StoreValue::Kind::number, number};
    if (input.command == Command::add) input.amount = 1;
    execute(client, input);
  }
  for (std::uint32_t group = first_group; group <= current_group(); ++group) {
    for (const TimePoint end = now() + served_within; !execute(client, {.group = group}); think()) {
      if (now() < end) continue;
      const std::lock_guard lock(mutex_);
      complaint_ += client.name + " is not served after the faults\n";
      return;
    }
  }
}

std::uint32_t RedisLoad::current_group() {
  const std::lock_guard lock(mutex_);
  return first_group + unknown_writes_ / unknown_writes_max;
}

// Returns whether the command was answered.
bool RedisLoad::execute(const Client& client, const Input& input) {
  std::unique_lock lock(mutex_);
  const sim::OperationId id = history_.call(client.name, input, now());
  lock.unlock();
  const store::ReplyValue reply = client.send(command_of(input));
  lock.lock();
  Counts& counts = counts_[client.program];
  const auto output = sim::store_output(reply);
  if (output) {
    ++counts.answered;
    history_.returned(id, *output, now());
  } else if (reply.text.starts_with("TRYAGAIN") || reply.text.starts_with("DISKFULL")) {
    ++counts.refused;
    history_.failed(id);
  } else if (reply.text.starts_with("UNKNOWN")) {
    ++counts.unknown;
    if (input.command != Command::get) ++unknown_writes_;
  } else {
    complaint_ += fmt::format("{}: {} -> {}\n", client.name, command_of(input), reply.text);
  }
  return output.has_value();
}

std::string RedisLoad::finish() {
  for (std::jthread& thread : threads_) thread.request_stop();
  threads_.clear();
  for (const auto& [program, counts] : counts_) {
    fmt::print("{}: {} commands answered, {} refused, {} with unknown result\n", program,
               counts.answered, counts.refused, counts.unknown);
  }
  const sim::LinearizabilityResult result = sim::check_linearizable(history_);
  if (result.verdict != sim::Verdict::linearizable) complaint_ += result.explanation + "\n";
  return complaint_;
}

}  // namespace piccolo::store_real
