#include "scripted_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/stream_io.hpp"

namespace piccolo::test {
namespace {

constexpr Duration client_poll = std::chrono::milliseconds(2);

std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find(separator));
    if (!part.empty()) parts.push_back(part);
    text.remove_prefix(std::min(text.size(), part.size() + 1));
  }
  return parts;
}

std::string in_short(const store::ReplyValue& reply) {
  using Type = store::ReplyValue::Type;
  if (reply.type == Type::null) return "nil";
  if (reply.type == Type::integer) return std::to_string(reply.integer);
  if (reply.type != Type::array && reply.type != Type::map) {
    if (reply.text.size() < 1000) return reply.text;
    return fmt::format("{}*{}", reply.text[0], reply.text.size());
  }
  std::string items;
  for (const store::ReplyValue& item : reply.items) {
    items.append(items.empty() ? "" : " ").append(in_short(item));
  }
  return fmt::format("[{}]", items);
}

}  // namespace

ScriptedClient::ScriptedClient(ScriptedStore& store, HostId from, HostId node, std::uint16_t port)
    : store_(store) {
  const Endpoint at(store.world.host_address(node), port);
  process_ = store.world.add_process(from, fmt::format("c{}", store.world.process_count()),
                                     [this, at](Env& env) { return run(env, at); });
  store.world.start(process_);
}

ScriptedClient::~ScriptedClient() {
  if (store_.world.running(process_)) store_.world.kill(process_);
}

std::size_t ScriptedClient::send(std::string_view lines) {
  const std::vector<std::string_view> commands = split_at(lines, ';');
  for (const std::string_view line : commands) store::append_request(unsent_, split_at(line, ' '));
  return commands.size();
}

void ScriptedClient::send_words(std::initializer_list<std::string_view> words) {
  store::append_request(unsent_, words);
}

std::string ScriptedClient::next(std::size_t count) {
  std::string replies = next_one();
  for (; count > 1; --count) replies.append("; ").append(next_one());
  return replies;
}

std::deque<std::string> ScriptedClient::rest() {
  std::deque<std::string> replies;
  for (std::string reply = next_one(); reply != end_ && reply != "silence"; reply = next_one()) {
    replies.push_back(reply);
  }
  return replies;
}

std::string ScriptedClient::next_one() {
  const TimePoint end = store_.world.now() + std::chrono::minutes(1);
  for (Duration step = client_poll; store_.world.now() < end; step += step / 8) {
    store::ReplyValue reply;
    const std::size_t length = store::parse_reply(received_, reply).value();
    received_.erase(0, length);
    if (length > 0) return in_short(reply);
    if (!end_.empty()) return end_;
    store_.run_for(step);
  }
  return "silence";
}

Task<void> ScriptedClient::run(Env& env, Endpoint node) {
  Result<Stream> stream = co_await env.network.connect(node);
  if (!stream) {
    end_ = error_name(stream.error());
    co_return;
  }
  Scope writer(env.executor);
  writer.spawn(write_forever(env, &*stream));
  const ByteBuffer memory(64 << 10);
  const std::span<std::byte> buffer = memory.bytes();
  while (end_.empty()) {
    if (!reads) {
      const auto slept = co_await env.clock.sleep_for(10 * client_poll);
      if (slept) continue;
    }
    const auto got = co_await stream->read_some(buffer);
    if (!got || *got == 0) {
      end_ = got ? "closed" : error_name(got.error());
    } else {
      received_.append(reinterpret_cast<const char*>(buffer.data()), *got);
    }
  }
  writer.cancel();
  co_await writer.join();
}

Task<void> ScriptedClient::write_forever(Env& env, Stream* stream) {
  for (Result<void> done; done;) {
    const std::string bytes = std::exchange(unsent_, {});
    const std::span<const std::byte> data = std::as_bytes(std::span(bytes));
    if (bytes.empty()) {
      done = co_await env.clock.sleep_for(client_poll);
    } else {
      done = co_await write_all(*stream, data);
    }
  }
}

}  // namespace piccolo::test
