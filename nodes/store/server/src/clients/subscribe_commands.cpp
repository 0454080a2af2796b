// SUBSCRIBE, PSUBSCRIBE and their opposites. Each first waits until this member has caught up. So a
// subscription gets no message from before it, and all up to its end.

#include <fmt/format.h>

#include <array>
#include <string>
#include <vector>

#include "clients/session.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

// `name`: null if there was nothing to unsubscribe from.
void confirm_subscription(const SessionCall& call, std::string_view command,
                          const std::string_view* name) {
  Reply reply = call.reply();
  reply.push(3);
  reply.bulk(command);
  if (name != nullptr) {
    reply.bulk(*name);
  } else {
    reply.null();
  }
  reply.integer(static_cast<std::int64_t>(call.session.subscriber.size()));
}

void subscribe_to(const SessionCall& call, Topic topic, std::string_view command) {
  Subscriber& subscriber = call.session.subscriber;
  std::size_t size = subscriber.size();
  bool needs_leader = false;
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    if (!subscriber.has(topic, call.request[index])) ++size;
    needs_leader =
        needs_leader || call.session.context.subscriptions.needs_leader(call.request[index]);
  }
  if (size > Subscriber::subscriptions_max) {
    return call.reply().error(fmt::format("ERR a connection has at most {} subscriptions",
                                          Subscriber::subscriptions_max));
  }
  constexpr std::size_t sentinel_bytes_max = 16 << 10;
  if (call.session.context.options.is_sentinel && subscriber.bytes() > sentinel_bytes_max) {
    return call.reply().error("ERR too many subscriptions for the `sentinel_port`");
  }
  if (needs_leader && !call.errand.is_done) {
    call.errand.catches_up = true;
    return;
  }
  // Libraries subscribe again on a new connection, but not after an error.
  if (!call.errand.answer.empty() && !call.errand.answer.contains("needs data version")) {
    const std::string_view error = call.errand.answer;
    return subscriber.dismiss(fmt::format("of {}", error.substr(1, error.find('\r') - 1)));
  }
  if (!call.errand.answer.empty()) return call.reply().encoded(call.errand.answer);
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    const std::string_view name = call.request[index];
    subscriber.add(topic, name);
    confirm_subscription(call, command, &name);
  }
}

// Also succeeds if the member cannot catch up.
void unsubscribe_from(const SessionCall& call, Topic topic, std::string_view command) {
  Subscriber& subscriber = call.session.subscriber;
  if (!call.errand.is_done && subscriber.needs_leader()) {
    call.errand.catches_up = true;
    return;
  }
  std::vector<std::string> names;
  if (call.request.size() == 1) names = subscriber.names(topic);
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    names.emplace_back(call.request[index]);
  }
  if (names.empty()) confirm_subscription(call, command, nullptr);
  for (const std::string_view name : names) {
    subscriber.remove(topic, name);
    confirm_subscription(call, command, &name);
  }
}

void serve_subscribe(SessionCall& call) { subscribe_to(call, Topic::channel, "subscribe"); }
void serve_psubscribe(SessionCall& call) { subscribe_to(call, Topic::pattern, "psubscribe"); }
void serve_unsubscribe(SessionCall& call) { unsubscribe_from(call, Topic::channel, "unsubscribe"); }
void serve_punsubscribe(SessionCall& call) {
  unsubscribe_from(call, Topic::pattern, "punsubscribe");
}

}  // namespace

std::span<const Command> subscribe_commands() noexcept {
  static constexpr std::array rows{
      session_row("psubscribe", -2, serve_psubscribe),
      session_row("punsubscribe", -1, serve_punsubscribe),
      session_row("subscribe", -2, serve_subscribe),
      session_row("unsubscribe", -1, serve_unsubscribe),
  };
  return rows;
}

}  // namespace piccolo::store
