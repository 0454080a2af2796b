// The client keeps a connection to each member that it knows, and sends requests to the one that it
// takes for the leader.
//
// Commands belong to a session, which the group creates, and are numbered within it. A retry has
// the same number, so the group executes it only once. If the session has expired, a command may
// only be sent again in a new one if no earlier attempt can have been executed.

#include "piccolo/replication/client.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <stdexcept>

#include "lent.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/semaphore.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/rpc/peer.hpp"
#include "piccolo/rpc/streams.hpp"
#include "protocol.hpp"

namespace piccolo::replication {
namespace {

using detail::Administer;
using detail::Answer;

std::unexpected<std::error_code> fail(Error error) { return failure(make_error_code(error)); }

// What a failed call says about its request.
Answer answer_for(const std::error_code& error) {
  if (error == rpc::Error::request_too_long) return {Answer::Kind::refused, Error::too_large};
  if (error == rpc::Error::unknown_request)
    return {Answer::Kind::refused, Error::other_application};
  if (error == rpc::Error::reply_too_long) return {Answer::Kind::refused, Error::bad_reply};
  if (error == rpc::Error::handler_failed) return {Answer::Kind::refused, Error::handler_failed};
  if (error == rpc::Error::overloaded) return {Answer::Kind::try_again, Error::overloaded};
  return {rpc::may_have_been_executed(error) ? Answer::Kind::unsure : Answer::Kind::try_again,
          Error::no_leader};
}

struct ClientSession {
  std::uint64_t id = 0;
  std::uint64_t last_number = 0;
  std::set<std::uint64_t> open;  // the numbers of the commands whose callers wait
};

// Returns null if the reply is not the id of a session.
std::shared_ptr<ClientSession> session_from(std::string_view reply) {
  const Result<std::uint64_t> id = rpc::Codec<std::uint64_t>::decode(reply);
  if (!id) return nullptr;
  auto session = std::make_shared<ClientSession>();
  session->id = *id;
  return session;
}

// A command counts as open while this exists.
class OpenCommand {
 public:
  explicit OpenCommand(std::shared_ptr<ClientSession> session)
      : session_(std::move(session)),
        place_(session_->open.insert(session_->open.end(), ++session_->last_number)) {}
  ~OpenCommand() { session_->open.erase(place_); }
  OpenCommand(const OpenCommand&) = delete;
  OpenCommand& operator=(const OpenCommand&) = delete;

  void label(detail::LoggedCommand& command) const noexcept {
    command.session = session_->id;
    command.number = *place_;
    command.first_open = *session_->open.begin();
  }

 private:
  const std::shared_ptr<ClientSession> session_;
  const std::set<std::uint64_t>::iterator place_;
};

}  // namespace

class ClientBase::Impl {
 public:
  Impl(Env& env, std::string_view application, const std::vector<HostPort>& members,
       const ClientOptions& options)
      : env_(env), application_(application), attempt_timeout_(options.attempt_timeout) {
    if (members.empty())
      throw std::invalid_argument("a client needs the address of at least one member");
    if (attempt_timeout_ <= Duration(0))
      throw std::invalid_argument("`attempt_timeout` must be positive");
    if (options.identity) tls_.emplace(env, *options.identity);
    for (const HostPort& member : members) find_or_add(member);
  }

  Task<void> run();
  Task<Result<std::string>> propose(std::string name, std::uint32_t since, std::string body,
                                    Duration timeout);
  Task<Result<std::string>> read(std::string name, std::uint32_t since, std::string body,
                                 Duration timeout);
  Task<Result<void>> administer(Administer::Action action, std::string address, Duration timeout);
  Task<Result<Status>> status(HostPort member, Duration timeout);
  Task<Result<void>> backup(std::function<void(std::string_view)> write, Duration timeout);

 private:
  struct Known {
    Known(Env& env, const HostPort& at, rpc::Wrap wrap, const rpc::Options& options)
        : address(at), peer(env, at, std::move(wrap), options) {}
    HostPort address;
    rpc::Peer peer;
  };

  Task<void> keep_connected(Known& member);
  std::size_t find_or_add(const HostPort& address);
  std::optional<std::size_t> choose();
  bool reconnect_if_lost(const Answer& answer);
  bool follow(const Answer& answer, std::size_t asked);
  // Retries until the leader has executed or refused the request. Sets `is_unsure` if some attempt
  // may have been executed without an answer, and `is_under_way` if the leader has accepted a
  // change.
  template <class Request>
  Task<Result<std::string>> ask_leader(const Request& request, TimePoint end, bool& is_unsure,
                                       bool* is_under_way = nullptr);
  Task<Result<void>> open_session(TimePoint end);

  Env& env_;
  const std::string application_;
  const Duration attempt_timeout_;
  std::optional<tls::Tls> tls_;
  std::deque<Known> members_;
  std::size_t leader_ = 0;                     // the best guess
  Scope* peers_ = nullptr;                     // while it runs
  std::uint64_t asked_ = 0;                    // requests so far
  std::optional<TimePoint> leaderless_since_;  // while all answers say `no_leader`
  Changes reconnect_;
  // It is null before the first command, and after it has expired.
  std::shared_ptr<ClientSession> session_;
  Mutex opening_;
};

Task<void> ClientBase::Impl::run() {
  Scope peers(env_.executor);
  const detail::Lent<Scope> lent(peers_, peers);
  for (Known& member : members_) peers.spawn(keep_connected(member));
  co_await peers.join();
}

Task<void> ClientBase::Impl::keep_connected(Known& member) {
  for (Result<void> waited; waited;) {
    Scope connection(env_.executor);
    connection.spawn(member.peer.run());
    waited = co_await reconnect_.wait();
    connection.cancel();
    co_await connection.join();
  }
}

std::size_t ClientBase::Impl::find_or_add(const HostPort& address) {
  const auto found = std::ranges::find(members_, address, &Known::address);
  if (found != members_.end()) return static_cast<std::size_t>(found - members_.begin());
  rpc::Options options;
  options.message_bytes_max = detail::reply_bytes_max;
  options.retry_max = std::chrono::milliseconds(500);
  members_.emplace_back(env_, address, tls_ ? tls_->connector(address.host) : nullptr, options);
  if (peers_ != nullptr) peers_->spawn(keep_connected(members_.back()));
  return members_.size() - 1;
}

// Returns the first connected member from the presumed leader on.
std::optional<std::size_t> ClientBase::Impl::choose() {
  for (std::size_t step = 0; step < members_.size(); ++step) {
    const std::size_t index = (leader_ + step) % members_.size();
    if (members_[index].peer.is_connected()) return index;
  }
  return std::nullopt;
}

// A connection that was opened while a name led to the wrong member would stay there, and the
// client would never reach the leader. So it connects again if it has heard of none for a while.
bool ClientBase::Impl::reconnect_if_lost(const Answer& answer) {
  const TimePoint now = env_.clock.now();
  if (answer.kind != Answer::Kind::try_again || answer.error != Error::no_leader) {
    if (answer.kind < Answer::Kind::unsure) leaderless_since_.reset();
    return false;
  }
  if (!leaderless_since_) leaderless_since_ = now;
  if (now - *leaderless_since_ < attempt_timeout_) return false;
  leaderless_since_.reset();
  reconnect_.notify();
  return true;
}

// Updates the guess after a failed attempt. Returns whether the member has named a connected
// leader.
bool ClientBase::Impl::follow(const Answer& answer, std::size_t asked) {
  if (answer.error != Error::no_leader) return false;
  const Result<HostPort> named = HostPort::parse(answer.leader);
  const std::size_t next = named ? find_or_add(*named) : asked;
  const bool is_useful = next != asked && members_[next].peer.is_connected();
  // Another request may have moved on already.
  if (is_useful || choose() == asked) leader_ = is_useful ? next : (asked + 1) % members_.size();
  return is_useful;
}

template <class Request>
Task<Result<std::string>> ClientBase::Impl::ask_leader(const Request& request, TimePoint end,
                                                       bool& is_unsure, bool* is_under_way) {
  using namespace std::chrono_literals;
  const std::uint64_t number = ++asked_;
  std::optional<piccolo::detail::RetryDelays> pauses;
  Duration attempt = attempt_timeout_;
  Error reason = Error::no_leader;
  for (bool was_redirected = false; env_.clock.now() < end;) {
    if (const std::optional<std::size_t> asked = choose()) {
      const Duration left = end - env_.clock.now();
      Result<Answer> reply = co_await members_[*asked].peer.call(request, std::min(attempt, left));
      const bool has_timed_out = !reply && reply.error() == std::errc::timed_out;
      Answer answer = reply ? *std::move(reply) : answer_for(reply.error());
      is_unsure = is_unsure || answer.kind >= Answer::Kind::unsure;
      const bool is_reconnecting = reconnect_if_lost(answer);
      if (answer.kind == Answer::Kind::done) {
        leader_ = *asked;
        co_return std::move(answer.reply);
      }
      if (answer.kind == Answer::Kind::refused) co_return fail(answer.error);
      if (has_timed_out) attempt = std::min(attempt, left / 2) * 2;
      if (answer.error != Error::no_leader) reason = answer.error;
      if (is_under_way != nullptr && answer.error == Error::outcome_unknown) *is_under_way = true;
      // Two members can name each other for a while, so only the first redirection has no pause.
      if (follow(answer, *asked) && !is_reconnecting && !std::exchange(was_redirected, true))
        continue;
    }
    if (!pauses) pauses.emplace(2ms, 200ms, 50, env_.random.stream("replication.retry", number));
    const Result<void> slept =
        co_await env_.clock.sleep_for(std::min(pauses->next(), end - env_.clock.now()));
    if (!slept) co_return failure(slept.error());
  }
  if (peers_ == nullptr)
    env_.log.error("A replication::Client only works while its `run` is running");
  co_return fail(reason);
}

Task<Result<void>> ClientBase::Impl::open_session(TimePoint end) {
  const Result<Mutex::Lock> lock =
      co_await with_timeout(env_.clock, end - env_.clock.now(), opening_.lock());
  if (!lock && is_canceled(lock.error())) co_return failure(lock.error());
  if (!lock) co_return fail(Error::no_leader);
  if (session_) co_return Result<void>();
  detail::Propose request;
  request.application = application_;
  bool is_unsure = false;  // a session that nobody uses does no harm
  const Result<std::string> reply = co_await ask_leader(request, end, is_unsure);
  if (!reply) co_return failure(reply.error());
  session_ = session_from(*reply);
  if (!session_) co_return fail(Error::other_application);
  co_return Result<void>();
}

Task<Result<std::string>> ClientBase::Impl::propose(std::string name, std::uint32_t since,
                                                    std::string body, Duration timeout) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  detail::Propose request;
  request.application = application_;
  request.since = since;
  request.command.name = std::move(name);
  request.command.body = std::move(body);
  for (;;) {
    while (!session_) {
      const Result<void> opened = co_await open_session(end);
      if (!opened) co_return failure(opened.error());
    }
    const OpenCommand open(session_);
    open.label(request.command);
    bool is_unsure = false;
    Result<std::string> reply = co_await ask_leader(request, end, is_unsure);
    if (reply) co_return reply;
    if (is_unsure && !may_have_been_executed(reply.error())) co_return fail(Error::outcome_unknown);
    if (reply.error() != Error::session_expired) co_return reply;
    env_.probes.reached("session expired");
    if (session_ && session_->id == request.command.session) session_.reset();
    if (is_unsure) co_return reply;
  }
}

Task<Result<std::string>> ClientBase::Impl::read(std::string name, std::uint32_t since,
                                                 std::string body, Duration timeout) {
  const detail::Read request{application_, since, std::move(name), std::move(body)};
  bool is_unsure = false;  // a query has no effect
  co_return co_await ask_leader(request, saturating_add(env_.clock.now(), timeout), is_unsure);
}

Task<Result<void>> ClientBase::Impl::administer(Administer::Action action, std::string address,
                                                Duration timeout) {
  const Administer request{application_, action, std::move(address)};
  bool is_unsure = false;
  bool was_under_way = false;
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  const Result<std::string> reply = co_await ask_leader(request, end, is_unsure, &was_under_way);
  if (reply) co_return Result<void>();
  const bool is_gone = action == Administer::Action::remove && reply.error() == Error::not_a_member;
  if (is_gone && was_under_way) co_return Result<void>();
  // Otherwise, either an attempt without an answer has removed it, or it never was a member.
  const bool has_timed_out =
      reply.error() == Error::no_leader || reply.error() == Error::no_majority;
  if (is_unsure && (is_gone || has_timed_out)) co_return fail(Error::outcome_unknown);
  co_return failure(reply.error());
}

Task<Result<Status>> ClientBase::Impl::status(HostPort member, Duration timeout) {
  const detail::GetStatus request;
  co_return co_await members_[find_or_add(member)].peer.call(request, timeout);
}

Task<Result<void>> ClientBase::Impl::backup(std::function<void(std::string_view)> write,
                                            Duration timeout) {
  const TimePoint end = saturating_add(env_.clock.now(), timeout);
  const Administer search{application_, Administer::Action::find_leader, {}};
  const detail::Backup request{application_};
  for (;;) {
    bool is_unsure = false;
    const Result<std::string> found = co_await ask_leader(search, end, is_unsure);
    if (!found) co_return failure(found.error());
    rpc::ClientStream stream(members_[leader_].peer, request,
                             std::max(end - env_.clock.now(), Duration(1)));
    Result<Answer> part = co_await stream.receive();
    if (part && part->kind == Answer::Kind::refused) co_return fail(part->error);
    const bool is_lost = !part && (part.error() == std::errc::connection_reset ||
                                   !rpc::may_have_been_executed(part.error()));
    if (is_lost || (part && part->kind != Answer::Kind::done)) {
      const Result<void> slept = co_await env_.clock.sleep_for(std::chrono::milliseconds(20));
      if (!slept) co_return slept;
      continue;
    }
    while (part) {
      write(part->reply);
      part = co_await stream.receive();
    }
    if (part.error() == Errc::end_of_stream) co_return Result<void>();
    co_return failure(part.error());
  }
}

ClientBase::ClientBase(Env& env, std::string_view application, const std::vector<HostPort>& members,
                       const ClientOptions& options)
    : impl_(std::make_unique<Impl>(env, application, members, options)) {}
ClientBase::~ClientBase() = default;

Task<void> ClientBase::run() { return impl_->run(); }

Task<Result<void>> ClientBase::add_member(const HostPort& address, Duration timeout) {
  return impl_->administer(Administer::Action::add, address.to_string(), timeout);
}

Task<Result<void>> ClientBase::remove_member(const HostPort& address, Duration timeout) {
  return impl_->administer(Administer::Action::remove, address.to_string(), timeout);
}

Task<Result<void>> ClientBase::transfer_leadership(const HostPort& address, Duration timeout) {
  return impl_->administer(Administer::Action::lead, address.to_string(), timeout);
}

Task<Result<Status>> ClientBase::status(HostPort member, Duration timeout) {
  return impl_->status(std::move(member), timeout);
}

Task<Result<void>> ClientBase::backup(std::function<void(std::string_view)> write,
                                      Duration timeout) {
  return impl_->backup(std::move(write), timeout);
}

Task<Result<std::string>> ClientBase::propose_encoded(std::string name, std::uint32_t since,
                                                      std::string body, Duration timeout) {
  return impl_->propose(std::move(name), since, std::move(body), timeout);
}

Task<Result<std::string>> ClientBase::read_encoded(std::string name, std::uint32_t since,
                                                   std::string body, Duration timeout) {
  return impl_->read(std::move(name), since, std::move(body), timeout);
}

}  // namespace piccolo::replication
