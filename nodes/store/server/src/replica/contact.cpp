#include "replica/contact.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace piccolo::store {
namespace {

constexpr int ticks_in_timeout = 4;

// By the leader of this term. That of a later one has followed a failover.
bool is_of_handover(const raft::Message& message, raft::Term term) {
  if (std::holds_alternative<raft::TimeoutNow>(message.body)) return message.term == term;
  const auto* const request = std::get_if<raft::RequestVote>(&message.body);
  return request != nullptr && request->is_transfer && message.term == term + 1;
}

}  // namespace

Contact::Contact(const ReplicaParts& parts)
    : env_(parts.env),
      raft_(parts.driver.raft()),
      timeout_(parts.config.store.leader_timeout),
      alarm_(parts.env.clock, [this] { tick(); }) {
  if (raft_.log().last_index() > 0) alone_since_ = env_.clock.now();
}

void Contact::set_listener(std::function<void()> lost) {
  lost_ = std::move(lost);
  ran_at_ = env_.clock.now();
  alarm_.stop();
  if (lost_) alarm_.set(timeout_ / ticks_in_timeout);
}

void Contact::tick() {
  check_for_stall();
  if (handover_until_ && env_.clock.now() >= *handover_until_) {
    handover_until_.reset();
    if (term_ == 0) lose("no member has taken over the leadership");
  }
  alarm_.set(timeout_ / ticks_in_timeout);
}

void Contact::check_for_stall() {
  const TimePoint now = env_.clock.now();
  if (now - std::exchange(ran_at_, now) >= timeout_) lose("this member has stalled");
}

void Contact::stepped(const raft::Event& event, const raft::Actions& actions) {
  check_for_stall();
  const auto* const receive = std::get_if<raft::Receive>(&event);
  const auto hands_over = [this](const raft::Message& each) { return is_of_handover(each, term_); };
  const bool is_told = receive != nullptr && hands_over(receive->message);
  if (!handover_until_ && (is_told || std::ranges::any_of(actions.messages, hands_over)))
    handover_until_ = saturating_add(ran_at_, timeout_);
  const raft::Term term = raft_.leader() != 0 ? raft_.term() : 0;
  const raft::Term before = std::exchange(term_, term);
  if (term == before) return;
  if (before != 0 && !handover_until_) {
    lose("this member has lost its leader or its leadership");
  } else if (alone_since_ && ran_at_ - *alone_since_ > timeout_) {
    lose("they have waited for a leader, and their clients may have left");
  }
  alone_since_ = term == 0 ? std::optional(ran_at_) : std::nullopt;
  if (term != 0) handover_until_.reset();
}

// A store of one member cannot fail over.
void Contact::lose(std::string_view why) {
  if (!lost_) return;
  const raft::Configuration& members = raft_.configuration();
  if (members.servers.size() == 1 && members.find(raft_.self()) != nullptr) return;
  env_.probes.reached("contact lost");
  env_.log.info("Closing all client connections: {}; subscribers stay", why);
  lost_();
}

}  // namespace piccolo::store
