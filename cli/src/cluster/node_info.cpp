#include "cluster/node_info.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <span>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/node/store/tls.hpp"

namespace piccolo::cli {
namespace {

using store::ReplyValue;

// More than the longest value.
constexpr std::size_t reply_bytes_max = std::size_t{64} << 20U;

// Calls `use(name, value)` for each "name=value" or "name:value" between separators.
template <class Use>
void for_each_pair(std::string_view text, std::string_view separator, char between, Use use) {
  while (!text.empty()) {
    const std::string_view pair = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), pair.size() + separator.size()));
    const std::size_t at = pair.find(between);
    if (at != std::string_view::npos) use(pair.substr(0, at), pair.substr(at + 1));
  }
}

void read(std::string_view text, std::uint64_t& into) {
  std::from_chars(text.data(), text.data() + text.size(), into);
}

MemberInfo parse_member(std::string_view text) {
  MemberInfo member;
  for_each_pair(text, ",", '=', [&member](std::string_view name, std::string_view value) {
    if (name == "address") member.address = value;
    if (name == "client_address") member.client_address = value;
    if (name == "part") member.part = value;
    if (name == "state") member.state = value;
    if (name == "match_index") read(value, member.match_index);
  });
  return member;
}

Task<Result<Stream>> connect_to(Env& env, HostPort at, store::Tls* tls, store::TlsPeer peer) {
  Result<Stream> stream = co_await env.network.connect(at.host, at.port);
  if (stream && tls != nullptr) stream = co_await tls->connect(*std::move(stream), at.host, peer);
  co_return stream;
}

// A node without a password refuses AUTH, and then serves the request.
bool is_final_error(const ReplyValue& reply) {
  return reply.type == ReplyValue::Type::error && !reply.text.starts_with("ERR AUTH ");
}

std::string problem_of(const ReplyValue& reply) {
  if (reply.type != ReplyValue::Type::error) return "not a node of the store";
  if (reply.text.starts_with("NOAUTH"))
    return "needs a password; give it with --password-file, or in REDISCLI_AUTH";
  if (reply.text.starts_with("WRONGPASS")) return "wrong password";
  return reply.text;
}

}  // namespace

const MemberInfo* NodeInfo::find(std::string_view member) const noexcept {
  const auto found = std::ranges::find(members, member, &MemberInfo::address);
  return found == members.end() ? nullptr : &*found;
}

std::string_view NodeInfo::address() const noexcept {
  for (const MemberInfo& member : members) {
    if (member.state == "self") return member.address;
  }
  return {};
}

std::optional<NodeInfo> parse_info(std::string_view text) {
  if (!text.starts_with("# Piccolo\r\n")) return std::nullopt;
  NodeInfo info;
  for_each_pair(text, "\r\n", ':', [&info](std::string_view name, std::string_view value) {
    // With `sentinel_name`, `role` is always "master".
    if (name == "raft_role" || (name == "role" && value != "master")) info.role = value;
    if (name == "leader") info.leader = value;
    if (name == "disk") info.disk = value;
    if (name == "data") info.data = value;
    if (name == "disputed") info.is_disputed = value == "1";
    if (name == "repairing") info.is_repairing = value == "1";
    if (name == "term") read(value, info.term);
    if (name == "commit_index") read(value, info.commit_index);
    if (name == "applied_index") read(value, info.applied_index);
    if (name == "configuration_index") read(value, info.configuration_index);
    if (name == "last_index") read(value, info.last_index);
    if (name == "founding_hosts") read(value, info.founding_hosts);
    if (name == "keys") read(value, info.keys);
    if (name.starts_with("member")) info.members.push_back(parse_member(value));
  });
  return info;
}

Task<Result<ReplyValue>> call_node(Env& env, HostPort at, Login login, std::string request,
                                   Duration patience) {
  Result<ReplyValue> last;
  const std::function<bool(ReplyValue)> use = [&last](ReplyValue reply) {
    last = std::move(reply);
    return false;
  };
  const Result<void> done = co_await with_timeout(
      env.clock, patience,
      read_replies(env, std::move(at), std::move(login), std::move(request), patience, use));
  if (!done) co_return failure(done.error());
  co_return last;
}

bool is_closed_by_node(const std::error_code& error) noexcept {
  return error == Errc::end_of_stream || error == std::errc::connection_reset ||
         error == std::errc::broken_pipe;
}

Task<Result<ReplyValue>> call_node_until(Env& env, HostPort at, Login login, std::string request,
                                         Duration patience) {
  constexpr Duration retry_pause = std::chrono::milliseconds(50);
  const TimePoint end = saturating_add(env.clock.now(), patience);
  for (;;) {
    Result<ReplyValue> reply = co_await call_node(env, at, login, request, end - env.clock.now());
    if (reply || !is_closed_by_node(reply.error()) || end - env.clock.now() < patience / 4)
      co_return reply;
    const auto slept = co_await env.clock.sleep_for(retry_pause);
    if (!slept) co_return reply;
  }
}

Task<Result<void>> read_replies(Env& env, HostPort at, Login login, std::string request,
                                Duration patience, std::function<bool(ReplyValue)> use) {
  bool is_known = login.password.empty();
  std::string requests;
  if (!is_known) store::append_request(requests, {"AUTH", login.password});
  requests += request;
  store::Tls tls(env, login.tls);
  if (login.tls.is_used() && !tls.load()) co_return failure(std::errc::invalid_argument);
  const bool is_typed = std::ranges::find(login.typed, at) != login.typed.end();
  Task<Result<Stream>> connecting =
      connect_to(env, std::move(at), login.tls.is_used() ? &tls : nullptr,
                 is_typed ? store::TlsPeer::named : store::TlsPeer::named_or_member);
  auto stream = co_await with_timeout(env.clock, patience, std::move(connecting));
  if (!stream) co_return failure(stream.error());
  const auto sent = co_await write_all(*stream, std::as_bytes(std::span(requests)));
  if (!sent) co_return failure(sent.error());
  std::string received;
  std::vector<std::byte> buffer(std::size_t{64} << 10U);
  ReplyValue reply;
  while (received.size() < reply_bytes_max) {
    const auto got = co_await with_timeout(env.clock, patience, stream->read_some(buffer));
    if (!got) co_return failure(got.error());
    if (*got == 0) co_return failure(Errc::end_of_stream);
    received.append(reinterpret_cast<const char*>(buffer.data()), *got);
    for (;;) {
      const auto length = store::parse_reply(received, reply);
      if (!length) co_return failure(length.error());
      if (*length == 0) break;
      received.erase(0, *length);
      if (!std::exchange(is_known, true) && !is_final_error(reply)) continue;
      const bool more = use(std::move(reply));
      if (!more) co_return Result<void>();
    }
  }
  co_return failure(Errc::damaged_data);
}

Task<NodeAnswer> ask_node(Env& env, HostPort at, Login login, Duration patience) {
  std::string request;
  store::append_request(request, {"INFO"});
  const auto reply =
      co_await call_node_until(env, std::move(at), std::move(login), std::move(request), patience);
  NodeAnswer answer;
  if (!reply) {
    answer.problem = error_name(reply.error());
    answer.may_answer_later =
        is_closed_by_node(reply.error()) || reply.error() == std::errc::timed_out;
    co_return answer;
  }
  if (reply->type == ReplyValue::Type::bulk) answer.info = parse_info(reply->text);
  if (!answer.info) answer.problem = problem_of(*reply);
  co_return answer;
}

}  // namespace piccolo::cli
