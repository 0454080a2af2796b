#include "referee.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/replication/error.hpp"

namespace piccolo::replication::detail {
namespace {

// These are about the library, not about the state machine.
constexpr std::string_view once_check = "commands take effect once";
constexpr std::string_view order_check = "members execute the same commands";
constexpr std::string_view reads_check = "reads are linearizable";
constexpr std::string_view errors_check = "errors are true";
constexpr std::string_view time_check = "time";
constexpr std::string_view watch_check = "watches";
constexpr std::string_view task_check = "leader tasks";

}  // namespace

Referee::Referee(sim::Simulation& sim, const Subject& subject, const Subject* old,
                 const sim::ConsensusChecks& checks, TimeChecks& times)
    : sim_(sim),
      subject_(subject),
      old_(old),
      checks_(checks),
      times_(times),
      reference_(subject, old) {
  for (const std::string_view check : {deterministic_check, snapshot_check, invariant_check,
                                       upgrade_check, exception_check, timer_check})
    sim.group_by_name(std::string(check));
}

template <class Check>
bool Referee::judge(const Check& check) {
  if (has_failed_) return false;
  try {
    check();
  } catch (const Mistake& mistake) {
    constexpr std::size_t shown_steps = 5;
    has_failed_ = true;
    std::string detail = mistake.what();
    const std::size_t first = steps() - std::min(steps(), shown_steps);
    if (first < steps()) detail += "\nearlier commands:";
    for (std::size_t at = first; at < steps(); ++at) {
      const Execution& each = executions_[at];
      detail += fmt::format(
          "\n  {}{} -> {}", reference_.describe(each.step), reference_.describe_context(each.step),
          reference_.describe_reply(each.step.name, false, each.effects[0].reply));
    }
    sim_.violated(mistake.check, std::move(detail));
  }
  return !has_failed_;
}

bool Referee::begin() {
  return judge([this] {
    if (std::exchange(has_begun_, true)) return;
    reference_.begin();
    review_state();
  });
}

// The conditions of the world read the results, and must not run the user's code themselves.
void Referee::review_state() {
  next_timer_ = reference_.next_timer();
  for (auto& [tag, watch] : waiting_) {
    const RequestType& type = subject_.type.requests[watch.request];
    const bool is_answerable =
        version() >= type.since && reference_.can_answer(watch.request, watch.body);
    if (!std::exchange(watch.is_answerable, is_answerable) || is_answerable || type.may_miss)
      continue;
    throw Mistake(watch_check,
                  fmt::format("`can_answer` was true for `{}`, but is false again, so that watch "
                              "can miss the change\n"
                              "Keep it true, for example by comparing revisions with `>`. If the "
                              "clients can bear this, declare `watch{{.may_miss = true}}`",
                              reference_.describe_query(false, watch.request, watch.body)));
  }
}

void Referee::count(std::string_view check) { sim_.evaluated(check, 1, sim_.healed() ? 0 : 1); }

std::uint32_t Referee::version_after(std::size_t steps) const noexcept {
  return steps == 0 ? 1 : executions_[steps - 1].step.context.version;
}

void Referee::restored(std::size_t steps) {
  given_out_ = last_context_.index;
  tags_before_restore_ = asked_.size();
  if (!fences_.empty()) fence_before_restore_ = *fences_.rbegin();
  times_.restored();
  executions_.resize(steps);
  last_context_ = {};
  for (auto& [tag, watch] : waiting_) watch.is_answerable = false;
  judge([this] {
    reference_.begin();
    for (const Execution& each : executions_) {
      reference_.execute(each.step);
      if (!each.step.name.empty()) last_context_ = each.step.context;
    }
    review_state();
  });
}

// ---- clients ----

std::optional<Referee::Call> Referee::draw(bool is_old, Draws& draws) {
  if (!begin()) return std::nullopt;
  const Subject& version = subject(is_old);
  DrawnRequest drawn = version.workload(draws, reference_.latest(is_old));
  Asked& asked = asked_.emplace_back();
  asked.began = times_.now();
  asked.steps_before = steps();
  const RequestType& type = version.type.requests[drawn.request];
  const std::optional<std::size_t> known = subject_.type.find(type.name, true);
  if (type.is_watch && known && subject_.type.requests[*known].is_watch &&
      is_understood(subject_.type.requests[*known].fit(drawn.body))) {
    waiting_[asked_.size()] = {*known, drawn.body};
    if (!judge([this] { review_state(); })) return std::nullopt;
  }
  return Call{asked_.size(), &type, std::move(drawn.body)};
}

std::string Referee::answerable_watch() const {
  for (const auto& [tag, watch] : waiting_) {
    if (watch.is_answerable)
      return fmt::format("`{}` is still waiting, although the state can answer it",
                         reference_.describe_query(false, watch.request, watch.body));
  }
  return {};
}

std::string Referee::describe(const Call& call) const {
  return fmt::format("{} {}", call.type->name,
                     printable(text_of(call.body, call.type->shape), 300));
}

void Referee::finished(const Call& call, const Result<std::string>& reply) {
  waiting_.erase(call.tag);
  if (reply && call.type->is_watch) ++watches_;
  judge([&] {
    // The old group may have answered it, so only a denial must still be true.
    const bool is_from_before = call.tag <= tags_before_restore_;
    if (is_from_before && (reply || call.type->is_query)) return;
    if (!reply && !is_from_before) check_error(call, reply.error());
    if (!call.type->is_query) return check_command(call, reply);
    if (reply) check_read(call, *reply);
  });
}

// Faults explain only some errors.
void Referee::check_error(const Call& call, const std::error_code& error) const {
  constexpr std::array transient{Error::no_leader,       Error::overloaded,
                                 Error::disk_full,       Error::outcome_unknown,
                                 Error::session_expired, Error::not_executed};
  const Asked& asked = asked_[call.tag - 1];
  if (error == Error::session_expired && asked.step &&
      (times_.now().at - asked.began.at) / 8 * 9 < session_life_ &&
      executions_[*asked.step].step.context.elapsed > Duration(0))
    throw Mistake(errors_check,
                  fmt::format("the session of `{}` has expired too early", describe(call)));
  if (error == Error::no_change && call.type->is_watch) return;
  if (error == Error::other_group && tags_before_restore_ > 0) return;
  if (is_canceled(error) || std::ranges::count(transient, error) > 0) return;
  if (error == Error::not_upgraded && call.type->since > version_after(asked.steps_before)) return;
  const bool is_unknown = error == Error::unknown_request || error == Error::bad_request;
  if (!is_unknown || old_ == nullptr)
    throw Mistake(errors_check,
                  fmt::format("`{}` has failed: {}", describe(call), error_name(error)));
  const std::optional<std::size_t> known = subject_.type.find(call.type->name, call.type->is_query);
  const bool is_new = known && is_understood(subject_.type.requests[*known].fit(call.body));
  throw Mistake(
      upgrade_check,
      is_new
          ? fmt::format("version {} of {} cannot read `{}`, although that request does not ask for "
                        "a newer version\n"
                        "Give it `static constexpr int since = {};`",
                        old_->type.version, subject_.type.name, describe(call),
                        subject_.type.version)
          : fmt::format(
                "version {} of {} cannot read `{}` from an old client\n"
                "Keep every request of the old version, with its name and the types of its fields",
                subject_.type.version, subject_.type.name, describe(call)));
}

void Referee::check_command(const Call& call, const Result<std::string>& reply) {
  Asked& asked = asked_[call.tag - 1];
  count(once_check);
  if (!reply) {
    asked.is_refused = !may_have_been_executed(reply.error());
    if (!asked.is_refused) ++unknown_;
    if (!asked.is_refused || !asked.step) return;
    throw Mistake(once_check,
                  fmt::format("`{}` was executed, but its client was told that it was not: {}",
                              describe(call), error_name(reply.error())));
  }
  ++acknowledged_;
  if (!asked.step)
    throw Mistake(once_check, fmt::format("`{}` was acknowledged, but no member has executed it",
                                          describe(call)));
  const Execution& execution = executions_[*asked.step];
  const bool may_be_old = old_ != nullptr && execution.step.context.version <= old_->type.version;
  if (*reply == execution.effects[0].reply || (may_be_old && *reply == execution.effects[1].reply))
    return;
  throw Mistake(
      once_check,
      fmt::format("the client of `{}` got the reply {}, but the command has returned {}",
                  describe(call), reference_.describe_reply(call.type->name, false, *reply),
                  reference_.describe_reply(call.type->name, false, execution.effects[0].reply)));
}

// A member executes only committed commands, so a read must see all that any member has executed.
void Referee::check_read(const Call& call, const std::string& reply) {
  const Asked& asked = asked_[call.tag - 1];
  ++reads_;
  count(reads_check);
  std::optional<std::size_t> seen;
  for (const auto& [after, answer] : asked.answers) {
    if (answer == reply) seen = std::max(after, seen.value_or(0));
  }
  if (!seen)
    throw Mistake(
        reads_check,
        fmt::format("the client of `{}` got a reply that no member has given", describe(call)));
  if (*seen >= asked.steps_before) return;
  throw Mistake(
      reads_check,
      fmt::format(
          "`{}` was answered without the effect of `{}`, which was executed before the read began",
          describe(call), reference_.describe(executions_[*seen].step)));
}

// ---- members ----

bool Referee::executes(const Copy& copy, std::uint64_t tag, const Step& step) {
  return judge([&] {
    if (copy.steps == steps()) return add_execution(tag, step);
    const Execution& first = executions_.at(copy.steps);
    if (first.tag == tag && first.step == step) return;
    const std::string expected = reference_.describe(first.step);
    throw Mistake(
        order_check,
        first.tag == tag
            ? fmt::format("n{} executes `{}` with another `Context` than the first member did",
                          copy.node + 1, expected)
            : fmt::format("n{} executes `{}` where another member has executed `{}`", copy.node + 1,
                          reference_.describe(step), expected));
  });
}

void Referee::check_context(const Step& step) {
  const Context& context = step.context;
  const bool is_command = !step.name.empty();
  if (is_command && given_out_ && context.index <= *given_out_)
    throw Mistake(order_check,
                  fmt::format("after a restore, `{}` gets the index {}, which was given out before",
                              reference_.describe(step), context.index));
  const bool follows = !is_command ? context.version == version() + 1
                                   : context.version == version() &&
                                         (given_out_ || context.index == last_context_.index + 1) &&
                                         context.time >= last_context_.time &&
                                         context.elapsed >= last_context_.elapsed;
  if (!follows)
    throw Mistake(order_check,
                  fmt::format("the `Context` of `{}` does not follow that of the previous command",
                              reference_.describe(step)));
  if (!is_command) return;
  last_context_ = context;
  given_out_.reset();
}

void Referee::check_first_execution(Asked& asked, const Step& step) {
  if (asked.step || asked.is_refused) {
    throw Mistake(once_check,
                  fmt::format("`{}` is executed {}", reference_.describe(step),
                              asked.step ? "a second time"
                                         : "although its client was told that it never would be"));
  }
  asked.step = steps();
  count(time_check);
  const std::string complaint = times_.check_elapsed(asked.began, step.context.elapsed);
  if (!complaint.empty())
    throw Mistake(time_check, fmt::format("at `{}`, {}", reference_.describe(step), complaint));
}

void Referee::add_execution(std::uint64_t tag, const Step& step) {
  check_context(step);
  if (tag != 0) check_first_execution(asked_.at(tag - 1), step);
  // In case the user's code crashes, the log has the request before it runs.
  if (sim_.is_logging())
    sim_.note(fmt::format("executing: {}{}", reference_.describe(step),
                          reference_.describe_context(step)));
  const bool has_old = old_ != nullptr && step.context.version <= old_->type.version;
  executions_.push_back({tag, step, reference_.execute(step)});
  review_state();
  if (step.is_timer) ++timers_;
  if (subject_.type.has_timers(step.context.version)) count(timer_check);
  const Effect& effect = executions_.back().effects[0];
  count(deterministic_check);
  if (effect.state) count(snapshot_check);
  if (effect.state && has_old) count(upgrade_check);
  if (step.context.version == subject_.type.version) count(invariant_check);
  if (sim_.is_logging())
    sim_.note(fmt::format("executed: {}{} -> {}", reference_.describe(step),
                          reference_.describe_context(step),
                          reference_.describe_reply(step.name, false, effect.reply)));
}

// The reference has found nothing, so the cause is something that `operator==` does not compare.
Mistake Referee::deviation(const Copy& copy, const std::string& what) const {
  if (!copy.is_restored)
    return {deterministic_check,
            fmt::format("n{} {}\nIt has executed the same commands as the other copies",
                        copy.node + 1, what)};
  return {snapshot_check, fmt::format("n{}, which has loaded a snapshot, {}\nThe snapshot lacks a "
                                      "part of the state, or it has changed while it was written",
                                      copy.node + 1, what)};
}

bool Referee::executed(const Copy& copy, const std::string& reply) {
  const bool has_same_reply = judge([&] {
    const Execution& execution = executions_.at(copy.steps - 1);
    const std::string& expected = execution.effects[copy.is_old ? 1 : 0].reply;
    if (reply == expected) return;
    const std::string_view name = execution.step.name;
    throw deviation(copy, fmt::format("replies {} to `{}` instead of {}",
                                      reference_.describe_reply(name, false, reply),
                                      reference_.describe(execution.step),
                                      reference_.describe_reply(name, false, expected)));
  });
  return has_same_reply && check_state(copy);
}

bool Referee::check_state(const Copy& copy) {
  return judge([&] {
    if (copy.steps == 0) return;
    if (copy.steps > steps())
      throw Mistake(
          order_check,
          fmt::format("n{} has a snapshot of commands that nobody has executed", copy.node + 1));
    const Execution& last = executions_[copy.steps - 1];
    const std::optional<std::uint64_t> expected = last.effects[copy.is_old ? 1 : 0].state;
    if (!expected ||
        hash_of(*copy.machine, subject(copy.is_old).type, last.step.context.version) == expected)
      return;
    std::vector<Step> all;
    all.reserve(copy.steps);
    for (std::size_t at = 0; at < copy.steps; ++at) all.push_back(executions_[at].step);
    const std::string field = reference_.difference_from(all, *copy.machine, copy.is_old);
    throw deviation(copy,
                    fmt::format("has another state than it should after `{}`{}\nits state is: {}",
                                reference_.describe(last.step), field,
                                reference_.describe_state(*copy.machine, copy.is_old)));
  });
}

void Referee::check_view(const Copy& copy, std::uint64_t hash) {
  judge([&] {
    if (copy.steps == 0 || copy.steps > steps()) return;
    const Execution& last = executions_[copy.steps - 1];
    const std::optional<std::uint64_t> expected = last.effects[copy.is_old ? 1 : 0].state;
    if (!expected || hash == *expected) return;
    throw Mistake(
        snapshot_check,
        fmt::format(
            "the snapshot that n{} began after `{}` has changed while it was written\n"
            "With `applies_during_snapshot`, it must use a view that commands do not change",
            copy.node + 1, reference_.describe(last.step)));
  });
}

bool Referee::leads(const Copy& copy, std::uint64_t fence) {
  ++leader_tasks_;
  served_[copy.node] = checks_.led_by(copy.node);
  return judge([&] {
    count(task_check);
    if (fences_.insert(fence).second && fence > fence_before_restore_) return;
    throw Mistake(task_check,
                  fmt::format("the leader task of n{} gets the fencing number {}, which is not new",
                              copy.node + 1, fence));
  });
}

bool Referee::queries(const Copy& copy, std::uint64_t tag, std::size_t request,
                      std::string_view body, const Context& context,
                      std::optional<std::string>& expected) {
  return judge([&] {
    const RequestType& query = subject(copy.is_old).type.requests[request];
    if (query.since > version_after(copy.steps))
      throw Mistake(order_check, fmt::format("n{} answers `{}` before the group uses version {}",
                                             copy.node + 1, query.name, query.since));
    if (sim_.is_logging())
      sim_.note("answering: " + reference_.describe_query(copy.is_old, request, body));
    if (waiting_.contains(tag) && query.is_watch) {
      count(watch_check);
      if (!copy.machine->condition_of(request, body)())
        throw Mistake(watch_check,
                      fmt::format("n{} answers `{}`, although `can_answer` is false", copy.node + 1,
                                  reference_.describe_query(copy.is_old, request, body)));
    }
    if (copy.steps == steps()) expected = reference_.query(copy.is_old, request, body, context);
  });
}

void Referee::answered(const Copy& copy, std::uint64_t tag, const std::string& reply,
                       const std::optional<std::string>& expected) {
  if (tag != 0) asked_.at(tag - 1).answers.emplace_back(copy.steps, reply);
  if (!expected || reply == *expected) return;
  judge([&] {
    throw deviation(copy, fmt::format("answers a query with {} instead of {}",
                                      printable(text_of(reply, nullptr), 300),
                                      printable(text_of(*expected, nullptr), 300)));
  });
}

}  // namespace piccolo::replication::detail
