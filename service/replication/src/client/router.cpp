#include "client/router.hpp"

#include <algorithm>
#include <stdexcept>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/rpc/streams.hpp"

namespace piccolo::replication::detail {
namespace {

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

// Counts something while it exists.
class Counted {
 public:
  explicit Counted(std::size_t& count) noexcept : count_(++count) {}
  ~Counted() { --count_; }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

 private:
  std::size_t& count_;
};

}  // namespace

Router::Router(Env& env, const std::vector<HostPort>& members, const ClientOptions& options)
    : env_(env), attempt_timeout_(options.attempt_timeout) {
  if (members.empty())
    throw std::invalid_argument("a client needs the address of at least one member");
  if (attempt_timeout_ <= Duration(0))
    throw std::invalid_argument("`attempt_timeout` must be positive");
  if (options.identity) tls_.emplace(env, *options.identity);
  for (const HostPort& member : members) find_or_add(member);
}

void Router::start(Scope& tasks) {
  tasks_ = &tasks;
  next_review_ = TimePoint::min();
  for (Known& member : members_) tasks.spawn(keep_connected(member));
}

Task<void> Router::keep_connected(Known& member) {
  for (Result<void> waited; waited;) {
    Scope connection(env_.executor);
    connection.spawn(member.peer.run());
    waited = co_await member.reconnect.wait();
    connection.cancel();
    co_await connection.join();
  }
}

std::size_t Router::find_or_add(const HostPort& address) {
  const auto found = std::ranges::find(members_, address, &Known::address);
  if (found != members_.end()) return static_cast<std::size_t>(found - members_.begin());
  rpc::Options options;
  options.message_bytes_max = reply_bytes_max;
  options.retry_max = std::chrono::milliseconds(500);
  members_.emplace_back(env_, address, tls_ ? tls_->connector(address.host) : nullptr, options);
  if (tasks_ != nullptr) tasks_->spawn(keep_connected(members_.back()));
  return members_.size() - 1;
}

// Returns the first connected member from the presumed leader on.
std::optional<std::size_t> Router::choose() {
  for (std::size_t step = 0; step < members_.size(); ++step) {
    const std::size_t index = (leader_ + step) % members_.size();
    if (members_[index].peer.is_connected()) return index;
  }
  return std::nullopt;
}

// Updates the guess after a failed attempt. Returns whether the member has named a connected
// leader.
bool Router::follow(const Answer& answer, std::size_t asked) {
  if (answer.error != Error::no_leader && answer.error != Error::other_group) return false;
  const Result<HostPort> named = HostPort::parse(answer.leader);
  const std::size_t next = named ? find_or_add(*named) : asked;
  const bool is_useful = next != asked && members_[next].peer.is_connected();
  // Another request may have moved on already.
  if (is_useful || choose() == asked) leader_ = is_useful ? next : (asked + 1) % members_.size();
  return is_useful;
}

// A connection that was opened while a name led to the wrong member would stay there, and the
// client would never reach the leader. So it opens a connection again that has been of no use for a
// while. If possible, it waits until no other request is using it.
void Router::reconnect_if_useless(Known& member, const Answer& answer, bool is_redirected) {
  if (answer.kind >= Answer::Kind::unsure) return;
  const bool is_lost = answer.error == Error::no_leader || answer.error == Error::other_group;
  if (answer.kind != Answer::Kind::try_again || !is_lost || is_redirected)
    return member.useless_since.reset();
  const TimePoint now = env_.clock.now();
  if (!member.useless_since) member.useless_since = now;
  const Duration time = (now - *member.useless_since) / (member.calls == 0 ? 1 : 4);
  if (time < attempt_timeout_ || member.backups > 0) return;
  member.useless_since.reset();
  member.reconnect.notify();
}

// Returns whether the answer names a leader that can be asked at once.
bool Router::learn(const Answer& answer, std::size_t asked) {
  if (answer.kind == Answer::Kind::done || answer.error == Error::no_change) {
    leader_ = asked;
    if (group_ == 0) group_ = answer.group;
  } else if (answer.error == Error::other_group && answer.group != group_ && tasks_ != nullptr &&
             env_.clock.now() >= next_review_) {
    next_review_ = TimePoint::max();
    tasks_->spawn(review_group(answer.group));
  }
  const bool is_redirected = answer.kind >= Answer::Kind::try_again && follow(answer, asked);
  reconnect_if_useless(members_[asked], answer, is_redirected);
  return is_redirected;
}

// A member of 0.6.0 does not tell its group, so it may be the old one.
Task<void> Router::look_for_group(Known& member, bool& is_found) {
  const GetStatus request;
  const Result<Status> status = co_await member.peer.call(request, attempt_timeout_);
  if (status && (status->group == group_ || status->protocol == 1)) is_found = true;
}

Task<void> Router::review_group(std::uint64_t other) {
  bool is_found = false;
  Scope questions(env_.executor);
  for (Known& member : members_) questions.spawn(look_for_group(member, is_found));
  co_await questions.join();
  const Fiber* const fiber = co_await this_fiber();
  if (fiber->cancel_requested()) co_return;
  next_review_ = saturating_add(env_.clock.now(), attempt_timeout_);
  if (!is_found) {
    env_.log.warn(
        "The members now belong to the group {:016x} instead of {:016x}, as after a restore. "
        "Commands that the old group has acknowledged may be missing",
        other, group_);
    env_.probes.reached("client moved to another group");
    group_ = other;
    ++era_;
  } else if (std::exchange(reported_group_, other) != other) {
    env_.log.warn(
        "A member belongs to the group {:016x}, but this client stays with {:016x}. Check the "
        "members with `status`",
        other, group_);
  }
}

// The leader's answer must arrive before the timeout at least once. Otherwise the caller could not
// tell a state without a change from a group without a leader.
Duration Router::wait_of_poll(const Pace& pace, Duration left) const noexcept {
  const Duration longest = 4 * std::min<Duration>(attempt_timeout_, std::chrono::minutes(15));
  const Duration margin = pace.reason == Error::no_change ? Duration(0) : left / 4;
  return std::min(longest, left - margin);
}

template <class Request>
Task<Result<std::string>> Router::ask_leader(Request& request, TimePoint end, Attempts& attempts) {
  using namespace std::chrono_literals;
  constexpr bool is_poll = std::same_as<Request, Poll>;
  Pace pace{++asked_, attempt_timeout_};
  for (Duration left; (left = end - env_.clock.now()) > Duration(0);) {
    if (attempts.era && *attempts.era != era_) co_return fail(Error::other_group);
    if (const std::optional<std::size_t> asked = choose()) {
      request.sender = {client_protocol, group_};
      Duration wait{0};
      if constexpr (is_poll) request.wait = wait = wait_of_poll(pace, left);
      const Duration timeout = wait + std::min(pace.attempt, left - wait);
      std::optional<Counted> call(std::in_place, members_[*asked].calls);
      Result<Answer> reply = co_await members_[*asked].peer.call(request, timeout);
      call.reset();
      const bool has_timed_out = !reply && reply.error() == std::errc::timed_out;
      if (has_timed_out && timeout == left && pace.reason == Error::no_change) break;
      if (pace.reason == Error::no_change) pace.reason = Error::no_leader;
      // A member of 0.6.0 does not know polls, but it need not be the leader.
      if (is_poll && !reply && reply.error() == rpc::Error::unknown_request) {
        pace.reason = Error::not_upgraded;
        reply = Answer(Answer::Kind::try_again, Error::no_leader);
      }
      Answer answer = reply ? *std::move(reply) : answer_for(reply.error());
      attempts.is_unsure = attempts.is_unsure || answer.kind >= Answer::Kind::unsure;
      const bool is_redirected = learn(answer, *asked);
      if (answer.kind == Answer::Kind::done) co_return std::move(answer.reply);
      if (answer.error == Error::second_group)
        env_.log.error("The leader refuses the addition: {}", one_line(answer.warning));
      if (answer.kind == Answer::Kind::refused) co_return fail(answer.error);
      if (has_timed_out) pace.attempt = std::min(pace.attempt, left / 2) * 2;
      if (answer.error != Error::no_leader) pace.reason = answer.error;
      if (answer.error == Error::outcome_unknown) attempts.is_under_way = true;
      if (answer.error == Error::no_change) {
        pace = {pace.number, attempt_timeout_, Error::no_change};
        continue;
      }
      // Two members can name each other for a while, so only the first redirection has no pause.
      if (is_redirected && !std::exchange(pace.was_redirected, true)) continue;
    }
    if (!pace.pauses)
      pace.pauses.emplace(2ms, 200ms, 50, env_.random.stream("replication.retry", pace.number));
    const Result<void> slept =
        co_await env_.clock.sleep_for(std::min(pace.pauses->next(), end - env_.clock.now()));
    if (!slept) co_return failure(slept.error());
  }
  if (tasks_ == nullptr)
    env_.log.error("A replication::Client only works while its `run` is running");
  co_return fail(pace.reason);
}

template Task<Result<std::string>> Router::ask_leader(Propose&, TimePoint, Attempts&);
template Task<Result<std::string>> Router::ask_leader(Read&, TimePoint, Attempts&);
template Task<Result<std::string>> Router::ask_leader(Poll&, TimePoint, Attempts&);
template Task<Result<std::string>> Router::ask_leader(Administer&, TimePoint, Attempts&);

Task<Result<Status>> Router::status(HostPort member, Duration timeout) {
  const GetStatus request;
  co_return co_await members_[find_or_add(member)].peer.call(request, timeout);
}

Task<Result<bool>> Router::try_backup(Backup* request,
                                      const std::function<void(std::string_view)>& write,
                                      TimePoint end, bool* is_disputed) {
  request->sender = {client_protocol, group_};
  const Counted backup(members_[leader_].backups);
  rpc::ClientStream stream(members_[leader_].peer, *request,
                           std::max(end - env_.clock.now(), Duration(1)));
  Result<Answer> part = co_await stream.receive();
  if (part && part->kind == Answer::Kind::refused) co_return fail(part->error);
  const bool is_lost = !part && (part.error() == std::errc::connection_reset ||
                                 !rpc::may_have_been_executed(part.error()));
  if (is_lost || (part && part->kind != Answer::Kind::done)) co_return false;
  if (part && is_disputed != nullptr) *is_disputed = !part->warning.empty();
  if (part && !part->warning.empty())
    env_.log.warn("The leader says that {}", one_line(part->warning));
  while (part) {
    write(part->reply);
    part = co_await stream.receive();
  }
  if (part.error() == Errc::end_of_stream) co_return true;
  co_return failure(part.error());
}

}  // namespace piccolo::replication::detail
