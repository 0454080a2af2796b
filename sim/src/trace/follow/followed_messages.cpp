#include "trace/follow/followed_messages.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"
#include "trace/follow/occurrences.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t reply_bytes_max = 48;
constexpr std::size_t repetitions_max = 200;
constexpr std::size_t steps_with_repetitions_max = 3000;

std::size_t index_of(Role role) noexcept { return static_cast<std::size_t>(role); }

}  // namespace

std::optional<ValueForms::Sighting> FollowedMessages::value_in(const Message& message) const {
  return log_.forms.find(message.content, message.is_binary, message.known);
}

std::string FollowedMessages::text_of(const Message& message) const {
  if (message.text.empty()) return fmt::format("{} bytes", message.end - message.begin);
  return log_.short_text(message.text);
}

// The receiver is called by its host until one of its processes reads the message.
LoggedStep& FollowedMessages::add(PathStep::Kind kind, ProcessId from, const Endpoint& to,
                                  const Message& message) {
  LoggedStep& step = log_.add(kind, from, text_of(message), StepRank::important);
  const std::optional<HostId> host = host_at(log_.world, from, to);
  step.to = host ? one_line(log_.world.host_name(*host)) : to.canonical().address.to_string();
  if (host) step.hosts.push_back(*host);
  step.is_unread = true;
  step.needs_reply = message.needs_reply;
  step.is_error = message.is_error;
  step.is_binary = message.is_binary;
  return step;
}

LoggedStep* FollowedMessages::add_occurrence(ProcessId from, const Endpoint& to,
                                             const Message& message, const std::string& subject,
                                             Role role) {
  constexpr std::size_t subject_max = 1000;
  const std::pair key(from, subject.substr(0, subject_max));
  if (!repeated_.contains(key) && !log_.count_occurrence()) return nullptr;
  LoggedStep*& last = repeated_[key];
  if (last != nullptr &&
      (last->attempt == repetitions_max || log_.steps.size() > steps_with_repetitions_max)) {
    ++log_.unlogged;
    return nullptr;
  }
  blind_spots_.shows(from, role == Role::client);
  LoggedStep& step = add(PathStep::Kind::message, from, to, message);
  blind_spots_.sent_to(step.hosts.back());
  step.remark = value_in(message)->encoding;
  step.is_from_server = role == Role::server;
  step.previous = last;
  step.attempt = last == nullptr ? 1 : last->attempt + 1;
  return last = &step;
}

LoggedStep* FollowedMessages::add_request(Connection& connection, const StreamEnd& end,
                                          const Message& message) {
  constexpr std::size_t requests_max = 64;
  if (message.exchange != 0 && !message.text.empty()) {
    std::string& text = connection.requests[message.exchange];
    if (text.empty() || message.needs_reply)
      text = excerpt(message.text, log_.value, reply_bytes_max);
    if (connection.requests.size() > requests_max)
      connection.requests.erase(connection.requests.begin());
  }
  LoggedStep* step = nullptr;
  if (value_in(message)) {
    const std::string& subject = message.subject.empty() ? message.content : message.subject;
    step = add_occurrence(end.process, end.remote, message,
                          subject.substr(message.subject.empty() ? message.known : 0), end.role);
    if (step != nullptr) connection.transaction = message.transaction;
  } else if (message.ends_transaction && connection.transaction != 0) {
    step = &add(PathStep::Kind::message, end.process, end.remote, message);
    step->rank = StepRank::useful;
  }
  if (message.ends_transaction) connection.transaction = 0;
  if (step != nullptr && message.exchange != 0)
    connection.followed[message.exchange].push_back(step);
  return step;
}

LoggedStep* FollowedMessages::add_reply(Connection& connection, const StreamEnd& end,
                                        const Message& message) {
  const auto followed = connection.followed.find(message.exchange);
  if (followed != connection.followed.end() && !connection.replies.contains(message.exchange) &&
      !message.text.empty()) {
    LoggedStep& reply = add(PathStep::Kind::reply, end.process, end.remote, message);
    reply.rank = message.is_error ? StepRank::important : StepRank::useful;
    reply.is_from_server = true;
    reply.request = followed->second.back();
    for (LoggedStep* const request : followed->second) request->answer = &reply;
    return connection.replies[message.exchange] = &reply;
  }
  if (!value_in(message)) return nullptr;
  const auto request = connection.requests.find(message.exchange);
  const bool is_asked = request != connection.requests.end();
  LoggedStep* const step = add_occurrence(
      end.process, end.remote, message,
      is_asked ? "reply to " + request->second : message.content.substr(message.known), end.role);
  if (step != nullptr && is_asked) step->add_remark("reply to " + request->second);
  return step;
}

void FollowedMessages::opened(const StreamEnd& end) {
  Connection& connection = connections_[end.connection];
  connection.processes[index_of(end.role)] = end.process;
  if (!connection.opened_at) connection.opened_at = log_.world.now();
}

void FollowedMessages::wrote(const StreamEnd& end, const Message& message) {
  Connection& connection = connections_[end.connection];
  Direction& direction = connection.directions[index_of(end.role)];
  LoggedStep* step = direction.last_begin == message.begin ? direction.last : nullptr;
  if (step != nullptr) {
    step->text = text_of(message);
    step->is_error = message.is_error;
    step->is_unread = true;
    std::erase_if(direction.unread, [step](const auto& each) { return each.first == step; });
  } else {
    step = end.role == Role::client ? add_request(connection, end, message)
                                    : add_reply(connection, end, message);
    if (step == nullptr) return;
  }
  step->connection = end.connection;
  step->opened_at = connection.opened_at.value_or(step->at);
  step->receiver = connection.processes[1 - index_of(end.role)];
  if (step->receiver) step->to = one_line(log_.world.process_name(*step->receiver));
  step->stream_offset = message.begin;
  step->is_partly_read = direction.read > message.begin;
  direction.last = step;
  direction.last_begin = message.begin;
  direction.unread.emplace_back(step, message.end);
}

void FollowedMessages::received(LoggedStep& step, ProcessId process) const {
  step.to = one_line(log_.world.process_name(process));
  step.hosts = {step.hosts.front(), log_.world.process_host(process)};
  step.is_unread = false;
  step.read_at = log_.world.now();
  step.receiver = process;
  if (step.attempt > 0) blind_spots_.received(process, !step.is_from_server);
}

void FollowedMessages::read(const StreamEnd& end, std::size_t bytes) {
  Connection& connection = connections_[end.connection];
  Direction& direction = connection.directions[1 - index_of(end.role)];
  direction.read += bytes;
  std::erase_if(direction.unread, [&](const auto& each) {
    each.first->is_partly_read = direction.read > each.first->stream_offset;
    if (each.second <= direction.read) received(*each.first, end.process);
    return each.second <= direction.read;
  });
  std::erase_if(connection.replies, [&](const auto& each) {
    if (each.second->is_unread) return false;
    for (LoggedStep* const request : connection.followed[each.first])
      request->settled_at = log_.world.now();
    connection.followed.erase(each.first);
    return true;
  });
}

void FollowedMessages::ended(const StreamEnd& end, std::string_view how) {
  if (end.role != Role::client) return;
  Connection& connection = connections_[end.connection];
  const LoggedStep* waiting = nullptr;
  for (const auto& [exchange, requests] : connection.followed) {
    for (LoggedStep* const request : requests) {
      if (request->settled_at) continue;
      request->settled_at = log_.world.now();
      if (request->needs_reply) waiting = request;
    }
  }
  const bool has_transaction = std::exchange(connection.transaction, 0) != 0;
  if (waiting == nullptr && !has_transaction) return;
  const LoggedStep* const request =
      waiting != nullptr ? waiting : connection.directions[index_of(Role::client)].last;
  LoggedStep& step =
      log_.add(PathStep::Kind::loss, end.process,
               fmt::format("{} {} {}", how, request->to,
                           waiting != nullptr ? "without a reply" : "before the commit"),
               waiting != nullptr ? StepRank::important : StepRank::useful);
  step.request = request;
}

void FollowedMessages::datagram_sent(ProcessId process, const Endpoint& to, const Message& message,
                                     std::uint64_t hash) {
  if (!value_in(message)) return;
  if (LoggedStep* const step =
          add_occurrence(process, to, message, to.to_string() + message.content, Role::client))
    datagrams_.emplace(hash, step);
}

// Of equal datagrams, the latest one to this host is the likeliest.
void FollowedMessages::datagram_received(ProcessId process, std::uint64_t hash) {
  const auto [first, last] = datagrams_.equal_range(hash);
  for (auto each = last; each != first;) {
    if ((--each)->second->hosts.back() != log_.world.process_host(process)) continue;
    received(*each->second, process);
    datagrams_.erase(each);
    return;
  }
}

}  // namespace piccolo::sim
