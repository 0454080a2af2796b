#include "exchanges.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

// `POST /orders [Name: value] body`, or `200 OK [Name: value] body`.
std::string without_http_headers(const std::string& text) {
  const std::size_t space = text.find(' ');
  const bool is_http =
      space != std::string::npos && (text.compare(space, 2, " /") == 0 ||
                                     (space == 3 && text.find_first_not_of("0123456789") == 3));
  const std::size_t begin = text.find(" [");
  const std::size_t end = text.find("] ", begin);
  if (!is_http || end == std::string::npos) return text;
  return text.substr(0, begin) + text.substr(end + 1);
}

}  // namespace

std::string shown_message(const sim::traffic::Message& message) {
  constexpr std::size_t characters_max = 120;
  if (message.text.empty()) return fmt::format("{} bytes", message.end - message.begin);
  return sim::cut_line(
      message.text.size() > characters_max ? without_http_headers(message.text) : message.text,
      characters_max);
}

Wait Exchange::wait(TimePoint now) const {
  return {link->hosts,
          link->connection,
          link->worked,
          at,
          answered_at.value_or(link->ended.value_or(now)),
          answered_at.has_value()};
}

Exchanges::Exchanges(World& world, const Connections& connections, std::set<ProcessId> callers)
    : world_(world), connections_(connections), callers_(std::move(callers)) {
  if (!callers_.empty()) world_.add_observer(*this);
}

// Null unless it is recorded.
std::shared_ptr<Exchange::Link> Exchanges::link_to(ProcessId process,
                                                   const Endpoint& remote) const {
  const HostId own = world_.process_host(process);
  const std::optional<HostId> server = connections_.host_at(remote.address);
  if (!callers_.contains(process) || !server || *server == own) return nullptr;
  return std::make_shared<Exchange::Link>(Exchange::Link{process, {own, *server}, 0, world_.now()});
}

std::uint64_t Exchanges::add(Exchange exchange) {
  constexpr std::size_t kept_max = 50'000;
  exchanges_.push_back(std::move(exchange));
  if (exchanges_.size() > kept_max) {
    exchanges_.pop_front();
    ++dropped_;
  }
  return dropped_ + exchanges_.size() - 1;
}

Exchange* Exchanges::find(std::uint64_t position) {
  return position < dropped_ ? nullptr : &exchanges_[position - dropped_];
}

void Exchanges::connecting(ProcessId process, const Endpoint& /*remote*/) {
  last_connect_[process] = world_.now();
}

void Exchanges::connect_failed(ProcessId process, const Endpoint& remote,
                               const std::error_code& error) {
  const std::shared_ptr<Exchange::Link> link = link_to(process, remote);
  if (link == nullptr) return;
  link->ended = world_.now();
  add({link, last_connect_[process], "connect", 0, error.message()});
}

void Exchanges::connected(const StreamEnd& end) {
  std::shared_ptr<Exchange::Link> link = link_to(end.process, end.remote);
  if (link == nullptr) return;
  link->connection = end.connection;
  streams_[end.connection].link = std::move(link);
}

std::vector<sim::traffic::Message> Exchanges::decode(Stream& stream, Role from,
                                                     std::span<const std::byte> data) {
  std::uint64_t& offset = stream.offsets.at(std::to_underlying(from));
  std::vector<sim::traffic::Message> messages;
  stream.decoder->decode({from, offset, as_text(data)}, messages);
  offset += data.size();
  return messages;
}

void Exchanges::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  constexpr std::size_t writes_max = 100;
  const auto found = streams_.find(end.connection);
  if (found == streams_.end() || end.role != Role::client) return;
  Stream& stream = found->second;
  for (const sim::traffic::Message& message : decode(stream, Role::client, data)) {
    stream.is_decoded |= message.needs_reply;
    if (!stream.is_decoded) {
      // A stream that only goes one way must not fill the memory.
      if (stream.writes.size() == writes_max) stream.writes.erase(stream.writes.begin());
      stream.writes.push_back(
          add({stream.link, world_.now(), shown_message(message), message.end}));
    }
    if (!message.needs_reply) continue;
    const auto [open, is_new] = stream.open.try_emplace(message.exchange);
    if (is_new) open->second = add({stream.link, world_.now(), shown_message(message)});
    Exchange* const exchange = find(open->second);
    if (exchange == nullptr) continue;
    exchange->end_offset = message.end;
    // A body can follow its header in a write of its own.
    if (!is_new && message.text.size() > exchange->request.size())
      exchange->request = shown_message(message);
  }
}

void Exchanges::read(const StreamEnd& end, std::span<const std::byte> data) {
  const auto found = streams_.find(end.connection);
  if (found == streams_.end()) return;
  Stream& stream = found->second;
  if (end.role == Role::server) {
    stream.link->read_by_server += data.size();
    return;
  }
  for (const sim::traffic::Message& message : decode(stream, Role::server, data)) {
    const auto open = stream.open.find(message.exchange);
    const std::vector<std::uint64_t> writes = std::exchange(stream.writes, {});
    for (const std::uint64_t position : writes) {
      const bool is_reply = position == writes.back() && open == stream.open.end();
      take_reply(stream, position, is_reply ? shown_message(message) : "", true);
    }
    if (open == stream.open.end()) continue;
    const bool is_whole = message.is_complete || message.is_error;
    take_reply(stream, open->second, shown_message(message), is_whole);
    if (is_whole) stream.open.erase(open);
  }
}

void Exchanges::take_reply(Stream& stream, std::uint64_t position, std::string reply,
                           bool is_whole) {
  Exchange* const exchange = find(position);
  if (exchange == nullptr) return;
  exchange->reply = std::move(reply);
  if (!is_whole) return;
  exchange->answered_at = world_.now();
  stream.link->worked = std::max(stream.link->worked, exchange->at);
}

void Exchanges::stream_failed(const StreamEnd& end, const std::error_code& /*error*/) {
  const auto found = streams_.find(end.connection);
  if (found != streams_.end() && end.role == Role::client && !found->second.link->ended)
    found->second.link->ended = world_.now();
}

// A server can still read a request after its caller has given up, so the link stays until both
// ends have closed.
void Exchanges::closed(const StreamEnd& end) {
  stream_failed(end, {});
  if (!connections_.open().contains(end.connection)) streams_.erase(end.connection);
}

}  // namespace piccolo::programs
