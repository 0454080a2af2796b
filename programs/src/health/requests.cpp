#include "requests.hpp"

#include <algorithm>

#include "connections.hpp"
#include "exchanges.hpp"

namespace piccolo::programs {
namespace {

constexpr std::uint64_t last_write = 0;  // in place of an exchange

void end_connect(AttemptTraffic& attempt, const Endpoint& server) {
  const auto found = std::ranges::find_if(attempt.connects, [&server](const SentRequest& each) {
    return each.server.port == server.port &&
           each.server.address.canonical() == server.address.canonical();
  });
  if (found != attempt.connects.end()) attempt.connects.erase(found);
}

}  // namespace

const AttemptTraffic* Requests::of(ProcessId process) const {
  const auto found = attempts_.find(process);
  return found == attempts_.end() ? nullptr : &found->second;
}

AttemptTraffic* Requests::find(ProcessId process) {
  const auto found = attempts_.find(process);
  return found == attempts_.end() ? nullptr : &found->second;
}

Requests::Stream* Requests::find(const StreamEnd& end) {
  if (end.role != Role::client) return nullptr;
  const auto found = streams_.find(end.connection);
  return found == streams_.end() ? nullptr : &found->second;
}

void Requests::program_started(ProcessId process) {
  if (AttemptTraffic* const attempt = find(process)) *attempt = {};
}

void Requests::connecting(ProcessId process, const Endpoint& remote) {
  constexpr std::size_t connects_max = 1000;  // a client can retry without end
  AttemptTraffic* const attempt = find(process);
  if (attempt != nullptr && attempt->connects.size() < connects_max)
    attempt->connects.push_back({world_.now(), world_.now(), remote});
}

// It stays in the list, unless another address of the server works.
void Requests::connect_failed(ProcessId process, const Endpoint& remote,
                              const std::error_code& error) {
  AttemptTraffic* const attempt = find(process);
  if (attempt != nullptr && error == std::errc::connection_refused) {
    for (SentRequest& each : attempt->connects) each.is_refused |= each.server == remote;
  }
}

void Requests::lookup_unanswered(ProcessId process) {
  if (AttemptTraffic* const attempt = find(process)) attempt->has_broken_connection = true;
}

void Requests::connected(const StreamEnd& end) {
  AttemptTraffic* const attempt = find(end.process);
  if (attempt == nullptr) return;
  end_connect(*attempt, end.remote);
  // The same port at an address of the other family was only an alternative.
  std::erase_if(attempt->connects, [&end](const SentRequest& each) {
    return each.server.port == end.remote.port &&
           each.server.address.canonical().family() != end.remote.address.canonical().family();
  });
  streams_[end.connection] = {attempt, world_.now()};
}

std::vector<sim::traffic::Message> Requests::decode(Stream& stream, Role from,
                                                    std::span<const std::byte> data) {
  std::uint64_t& offset = stream.offsets.at(std::to_underlying(from));
  std::vector<sim::traffic::Message> messages;
  stream.decoder->decode({from, offset, as_text(data)}, messages);
  offset += data.size();
  return messages;
}

void Requests::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  const auto found = streams_.find(end.connection);
  if (found == streams_.end()) return;
  Stream* const stream = &found->second;
  if (end.role == Role::server) {
    stream->served_bytes += data.size();
    return;
  }
  for (const sim::traffic::Message& message : decode(*stream, Role::client, data)) {
    stream->is_decoded |= message.needs_reply;
    if (stream->is_decoded && !message.needs_reply) continue;
    if (stream->is_decoded) stream->attempt->unanswered.erase({end.connection, last_write});
    const std::uint64_t exchange = message.needs_reply ? message.exchange : last_write;
    const auto [request, is_new] = stream->attempt->unanswered.try_emplace(
        {end.connection, exchange}, world_.now(), stream->connected_at, end.remote);
    if (is_new) request->second.text = shown_message(message);
  }
}

void Requests::read(const StreamEnd& end, std::span<const std::byte> data) {
  Stream* const stream = find(end);
  if (stream == nullptr || data.empty()) return;
  AttemptTraffic& attempt = *stream->attempt;
  const bool was_waiting = attempt.unanswered.erase({end.connection, last_write}) > 0;
  for (const sim::traffic::Message& message : decode(*stream, Role::server, data)) {
    attempt.has_server_error |= message.is_error && !message.is_client_error;
    const auto request = attempt.unanswered.find({end.connection, message.exchange});
    if (request == attempt.unanswered.end()) {
      attempt.is_opaque |= message.exchange != 0 && message.exchange != stream->last_answered;
      if (was_waiting && !message.is_binary) ++attempt.text_replies;
      continue;
    }
    request->second.reply = shown_message(message);
    if (message.is_complete || message.is_error) answered(*stream, request);
  }
  attempt.is_opaque |= !stream->is_decoded;
}

void Requests::answered(Stream& stream, Unanswered request) {
  AttemptTraffic& attempt = *stream.attempt;
  ++attempt.replies;
  attempt.last_exchange = request->second.text + " => " + request->second.reply;
  stream.last_answered = request->first.second;
  attempt.unanswered.erase(request);
}

void Requests::stream_failed(const StreamEnd& end, const std::error_code& /*error*/) {
  Stream* const stream = find(end);
  if (stream == nullptr) return;
  stream->attempt->has_broken_connection = true;
  end_waits(*stream->attempt, end.connection);
}

void Requests::end_waits(AttemptTraffic& attempt, ConnectionId connection) {
  for (auto each = attempt.unanswered.lower_bound({connection, 0});
       each != attempt.unanswered.end() && each->first.first == connection; ++each) {
    if (!each->second.ended) each->second.ended = world_.now();
  }
}

// Many clients only want the status of a reply.
void Requests::closed(const StreamEnd& end) {
  Stream* const stream = find(end);
  if (stream == nullptr) return;
  AttemptTraffic& attempt = *stream->attempt;
  const auto request = attempt.unanswered.lower_bound({end.connection, 0});
  if (request != attempt.unanswered.end() && request->first.first == end.connection &&
      !request->second.reply.empty() && stream->served_bytes > stream->offsets[1]) {
    if (std::ranges::count(attempt.half_read, end.remote) == 0)
      attempt.half_read.push_back(end.remote);
    answered(*stream, request);
  }
  end_waits(attempt, end.connection);
  streams_.erase(end.connection);
}

void Requests::datagram_received(ProcessId process, const Endpoint& /*from*/,
                                 const Endpoint& /*to*/, std::span<const std::byte> /*data*/) {
  if (AttemptTraffic* const attempt = find(process)) attempt->is_opaque = true;
}

}  // namespace piccolo::programs
