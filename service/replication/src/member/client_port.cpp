#include "member/client_port.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/rpc/detail/spare_connections.hpp"
#include "piccolo/rpc/detail/waiting_handlers.hpp"

namespace piccolo::replication::detail {
namespace {

rpc::Options server_options(const MemberOptions& options, bool has_watches) {
  constexpr std::size_t envelope_bytes = 1024;
  rpc::Options limits;
  limits.message_bytes_max = options.request_bytes_max + envelope_bytes;
  limits.requests_per_connection_max = 1024 + (has_watches ? options.watches_max : 0);
  limits.connections_max = options.clients_max + extra_connections(options.clients_max);
  return limits;
}

Task<Result<Answer>> at_once(Answer answer) { co_return std::move(answer); }

Task<Result<void>> refuse_backup(Answer answer, rpc::ServerStream<Backup>& stream) {
  co_return co_await stream.send(answer);
}

}  // namespace

// Half of them stay open, and the rest is for those that are being opened or closed.
std::size_t extra_connections(std::size_t clients_max) noexcept {
  return std::clamp<std::size_t>(clients_max / 32, 32, 512);
}

ClientPort::ClientPort(Env& env, const MemberOptions& options, rpc::Wrap wrap, Replica& replica,
                       std::function<Status()> status)
    : env_(env),
      options_(options),
      replica_(replica),
      server_(env, std::move(wrap),
              server_options(
                  options, std::ranges::any_of(replica.type().requests, &RequestType::is_watch))) {
  using rpc::Caller;
  rpc::detail::keep_spare_connections(server_, options.clients_max,
                                      extra_connections(options.clients_max) / 2);
  server_.on<Propose>([this](Propose&& request, const Caller& caller) {
    std::optional<Answer> refusal = refusal_for_crowd(caller, request.sender);
    return refusal ? at_once(*std::move(refusal)) : replica_.propose(request);
  });
  server_.on<Read>([this](const Read& request, const Caller& caller) {
    std::optional<Answer> refusal = refusal_for_crowd(caller, request.sender);
    return refusal ? at_once(*std::move(refusal)) : replica_.read(request);
  });
  server_.on<Poll>([this](const Poll& request, const Caller& caller) {
    std::optional<Answer> refusal = refusal_for_crowd(caller, request.sender);
    return refusal ? at_once(*std::move(refusal)) : replica_.poll(request);
  });
  rpc::detail::treat_as_waiting(server_, Propose::name);
  rpc::detail::treat_as_long_poll(server_, Poll::name);
  server_.on<Administer>([this](const Administer& request, const Caller& caller) {
    std::optional<Answer> refusal;
    if (request.action != Administer::Action::find_leader)
      refusal = refusal_to_administer(caller, request.sender);
    return refusal ? at_once(*std::move(refusal)) : replica_.administer(request);
  });
  server_.on<GetStatus>([report = std::move(status)](const GetStatus&) { return report(); });
  server_.on_stream<Backup>([this](const Backup& request, rpc::ServerStream<Backup>& stream) {
    std::optional<Answer> refusal = refusal_to_administer(stream.caller(), request.sender);
    return refusal ? refuse_backup(*std::move(refusal), stream) : replica_.backup(request, stream);
  });
}

Task<void> ClientPort::run(Listener listener) {
  // After the handover, the open requests only need to deliver their answers.
  constexpr Duration grace = std::chrono::milliseconds(100);
  return server_.run(std::move(listener), grace);
}

// A client of version 1 would take an error that it does not know for an unknown outcome.
std::optional<Answer> ClientPort::refusal_for_crowd(const rpc::Caller& caller,
                                                    const Sender& sender) {
  if (!replica_.driver().is_leader() || rpc::detail::is_regular(server_, caller))
    return std::nullopt;
  const LogLevel level = crowded_.count(env_.clock.now());
  env_.log.log(level,
               "{} clients are connected: refusing a request from [{}] (refused so far: {}); raise "
               "`clients_max` (--clients-max)",
               options_.clients_max, caller.address, crowded_.times());
  return Answer(Answer::Kind::try_again,
                sender.protocol > 1 ? Error::too_many_clients : Error::overloaded);
}

std::optional<Answer> ClientPort::refusal_to_administer(const rpc::Caller& caller,
                                                        const Sender& sender) {
  // Without TLS, there is no way to tell the clients apart.
  if (!options_.read_identity || !replica_.driver().is_leader()) return std::nullopt;
  if (tls::detail::peer_is_member(*caller.stream)) return std::nullopt;
  const std::vector<std::string>& allowed = options_.administrators;
  const std::vector<std::string> names = tls::Tls::peer_names(*caller.stream);
  if (std::ranges::find_first_of(names, allowed) != names.end()) return std::nullopt;
  const std::string name = printable(names.empty() ? "" : names.front());
  env_.log.log(
      forbidden_.count(env_.clock.now()),
      "Refusing an administrative request from [{}]: its certificate is for `{}`, which is "
      "neither a member nor one of the `administrators`",
      caller.address, name);
  return Answer(Answer::Kind::refused,
                sender.protocol > 1 ? Error::not_permitted : Error::handler_failed);
}

}  // namespace piccolo::replication::detail
