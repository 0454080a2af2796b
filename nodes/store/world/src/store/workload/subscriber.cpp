#include "store/workload/subscriber.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::sim {

Task<void> StoreSubscriber::run() {
  constexpr std::array names{"*",
                             "__keyspace@0__:*",
                             "__keyspace@0__:*",
                             "__keyspace@0__:key:*",
                             "__keyspace@0__:a",
                             "__keyevent@0__:*",
                             "__keyevent@0__:set",
                             "__keyevent@0__:expired",
                             "news"};
  for (;;) {
    const std::size_t node = draws_.below(clients_.service.nodes.size());
    std::string name = names[draws_.below(names.size())];
    const bool is_subscribed = co_await subscribe(node, std::move(name));
    if (is_subscribed) co_await follow();
    connection_.close();
    const auto slept = co_await env_.clock.sleep_for(clients_.service.request_timeout / 8);
    if (!slept) co_return;
  }
}

Task<void> StoreSubscriber::follow() {
  for (;;) {
    const Heard heard = co_await listen(clients_.service.request_timeout / 2);
    if (heard == Heard::end) co_return;
    if (heard == Heard::message && draws_.chance(15, 16)) continue;
    const bool leaves = draws_.chance(1, 8);
    std::string request = leaves ? command("UNSUBSCRIBE") : "PING\r\n";
    const bool is_confirmed = co_await confirm(std::move(request));
    if (leaves || !is_confirmed) co_return;
  }
}

std::string StoreSubscriber::command(const char* name) const {
  std::string request;
  store::append_request(request,
                        {fmt::format("{}{}", name_.ends_with('*') ? "P" : "", name), name_});
  return request;
}

Task<bool> StoreSubscriber::subscribe(std::size_t node, std::string name) {
  const StoreService& service = clients_.service;
  node_ = node;
  name_ = std::move(name);
  connection_.close();
  Result<void> done =
      co_await connection_.open(service.nodes[node], service.request_timeout, &service.tls);
  if (!done) co_return false;
  std::string requests;
  const char* const protocol = draws_.chance(1, 2) ? "2" : "3";
  store::append_request(requests, {"HELLO", protocol, "AUTH", "default", service.password});
  requests += command("SUBSCRIBE");
  const raft::Index earliest = workload_.ledger.commit_index();
  std::vector<store::ReplyValue> replies;
  done =
      co_await connection_.exchange(std::move(requests), 2, 2 * service.request_timeout, &replies);
  if (done && replies[1].text.starts_with("TRYAGAIN"))
    violated("is refused, and would not subscribe again");
  if (!done || replies[1].type == store::ReplyValue::Type::error) co_return false;
  const std::vector<store::ReplyValue>& items = replies[1].items;
  if (items.size() != 3 || !items[0].text.ends_with("subscribe") || items[1].text != name_)
    violated("gets no confirmation");
  const std::vector<ReferenceData::Message>& messages = workload_.data.messages;
  positions_ = {messages.size()};
  for (std::size_t at = messages.size(); at > 0 && messages[at - 1].entry > earliest; --at) {
    if (at == 1 || messages[at - 2].entry != messages[at - 1].entry) positions_.push_back(at - 1);
  }
  co_return true;
}

Task<StoreSubscriber::Heard> StoreSubscriber::listen(Duration timeout) {
  Task<Result<std::string>> next = connection_.next_reply();
  const Result<std::string> bytes = co_await with_timeout(env_.clock, timeout, std::move(next));
  if (!bytes && bytes.error() == Errc::damaged_data) violated("gets bytes that are not RESP");
  if (!bytes) co_return bytes.error() == std::errc::timed_out ? Heard::nothing : Heard::end;
  store::ReplyValue reply;
  if (!store::parse_reply(*bytes, reply) || reply.type == store::ReplyValue::Type::error) {
    violated("gets an error that it has not asked for: " + excerpt(*bytes));
    co_return Heard::end;
  }
  const std::vector<store::ReplyValue>& items = reply.items;
  if (items.size() < 3 || !items[0].text.ends_with("message")) co_return Heard::confirmation;
  check_message(items[items.size() - 2].text, items.back().text);
  co_return Heard::message;
}

Task<bool> StoreSubscriber::confirm(std::string request) {
  const raft::Index applied = workload_.replicas.applied_by(node_);
  const Result<void> sent = co_await connection_.send(request);
  Heard heard = sent ? Heard::message : Heard::end;
  while (heard == Heard::message) heard = co_await listen(clients_.service.request_timeout);
  if (heard == Heard::confirmation) check_complete(applied);
  co_return heard == Heard::confirmation;
}

std::size_t StoreSubscriber::next_message(std::size_t from) const {
  const std::vector<ReferenceData::Message>& messages = workload_.data.messages;
  while (from < messages.size() && !matches_pattern(name_, messages[from].channel)) ++from;
  return from;
}

void StoreSubscriber::check_message(const std::string& channel, const std::string& text) {
  const std::vector<ReferenceData::Message>& messages = workload_.data.messages;
  ++workload_.messages;
  std::vector<std::size_t> after;
  for (const std::size_t position : positions_) {
    const std::size_t at = next_message(position);
    if (at < messages.size() && messages[at].channel == channel && messages[at].text == text)
      after.push_back(at + 1);
  }
  if (!after.empty()) {
    positions_ = std::move(after);
    return;
  }
  const std::size_t at = next_message(positions_.back());
  violated(fmt::format("gets {} on {}; {}", excerpt(text), excerpt(channel),
                       at == messages.size()
                           ? "no further message is committed"
                           : fmt::format("the next one is {} on {}, of entry {}",
                                         excerpt(messages[at].text.value_or("a flush")),
                                         excerpt(messages[at].channel), messages[at].entry)));
}

void StoreSubscriber::check_complete(raft::Index applied) {
  const std::vector<ReferenceData::Message>& messages = workload_.data.messages;
  const std::size_t at = next_message(positions_.front());
  if (at == messages.size() || messages[at].entry > applied) return;
  violated(fmt::format("stays connected, and has missed {} on {}, of entry {}",
                       excerpt(messages[at].text.value_or("a flush")),
                       excerpt(messages[at].channel), messages[at].entry));
}

void StoreSubscriber::violated(const std::string& what) {
  clients_.violated("notifications",
                    fmt::format("a subscriber of `{}` on n{} {}", name_, node_ + 1, what));
}

}  // namespace piccolo::sim
