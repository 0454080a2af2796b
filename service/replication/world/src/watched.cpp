#include "watched.hpp"

#include <charconv>
#include <memory>
#include <span>
#include <utility>

#include "piccolo/core/checksum.hpp"
#include "piccolo/replication/leader.hpp"

namespace piccolo::replication::detail {
namespace {

// No encoding of RPC begins with this byte.
constexpr std::string_view tag_start = "\xff#";

// Removes the tag from the front of the bytes. Returns 0 if there is none.
std::uint64_t take_tag(std::string_view& bytes) noexcept {
  std::uint64_t tag = 0;
  if (!bytes.starts_with(tag_start)) return tag;
  std::from_chars(bytes.data() + tag_start.size(), bytes.data() + bytes.size(), tag);
  bytes.remove_prefix(bytes.find(':') + 1);
  return tag;
}

Slices checked_view(Referee& referee, const Copy& copy, Slices view) {
  return [&referee, copy, view = std::move(view), hash = std::uint64_t{0}]() mutable {
    std::string slice = view();
    if (slice.empty())
      referee.check_view(copy, hash);
    else
      hash = checksum(std::as_bytes(std::span(slice)), hash);
    return slice;
  };
}

// Once the run has failed, it no longer calls the user's code, whose exceptions would hide the
// report.
class Watched final : public AnyMachine {
 public:
  Watched(Referee& referee, bool is_old, std::size_t node)
      : referee_(referee), type_(referee.subject(is_old).type) {
    if (referee.begin()) machine_ = type_.create();
    copy_ = {node, is_old, machine_.get()};
  }

  std::optional<std::string> apply(std::size_t request, std::string_view body,
                                   const Context& context) override {
    const std::uint64_t tag = take_tag(body);
    const Step step{type_.requests[request].name, std::string(body), context};
    if (!check() || !referee_.executes(copy_, tag, step)) return "";
    std::string reply = machine_->apply(request, body, context).value();
    ++copy_.steps;
    has_diverged_ = has_diverged_ || referee_.diverges(copy_);
    referee_.executed(copy_, reply);
    return reply;
  }
  void upgrade(std::uint32_t version) override {
    if (!check() || !referee_.executes(copy_, 0, Step{{}, {}, {0, {}, version}})) return;
    machine_->upgrade(version);
    ++copy_.steps;
    referee_.executed(copy_, "");
  }
  std::optional<std::string> query(std::size_t request, std::string_view body,
                                   const Context& context) const override {
    const std::uint64_t tag = take_tag(body);
    std::optional<std::string> expected;
    if (!check() || !referee_.queries(copy_, tag, request, body, context, expected)) return "";
    std::string reply = machine_->query(request, body, context).value();
    referee_.answered(copy_, tag, reply, expected);
    return reply;
  }

  std::function<bool()> condition_of(std::size_t request, std::string_view body) const override {
    take_tag(body);
    if (!check()) return [] { return false; };
    return [this, condition = machine_->condition_of(request, body)] {
      return check() && condition();
    };
  }
  std::optional<Duration> next_timer() const override {
    return check() ? machine_->next_timer() : std::nullopt;
  }
  void on_timer(const Context& context) override {
    if (!check() || !referee_.executes(copy_, 0, Step{"on_timer", {}, context, true})) return;
    machine_->on_timer(context);
    ++copy_.steps;
    referee_.executed(copy_, "");
  }
  const AnyMachine& unwrapped() const noexcept override { return *machine_; }

  Slices snapshot(bool is_sliced) const override {
    Slices rest = check() ? machine_->snapshot(is_sliced) : [] { return std::string(); };
    if (is_sliced && type_.applies_during_snapshot)
      rest = checked_view(referee_, copy_, std::move(rest));
    std::string first =
        with_tag(2 * copy_.steps + (has_diverged_ ? 1 : 0), is_sliced ? "" : rest());
    return [first = std::move(first), rest = std::move(rest)]() mutable {
      return first.empty() ? rest() : std::exchange(first, {});
    };
  }
  bool restore(std::string_view slice, bool is_sliced) override {
    is_unchecked_ = true;
    if (!std::exchange(copy_.is_restored, true)) {
      const std::uint64_t tag = take_tag(slice);
      copy_.steps = tag / 2;
      has_diverged_ = tag % 2 == 1;
      if (is_sliced) return true;
    }
    return !referee_.begin() || machine_->restore(slice, is_sliced);
  }

  // The end of a snapshot is only known at the next call.
  bool check() const {
    return referee_.begin() &&
           (!std::exchange(is_unchecked_, false) || referee_.check_state(copy_));
  }
  std::size_t steps() const noexcept { return copy_.steps; }
  bool has_diverged() const noexcept { return has_diverged_; }

 private:
  Referee& referee_;
  const MachineType& type_;
  std::shared_ptr<AnyMachine> machine_;
  Copy copy_;
  bool has_diverged_ = false;
  mutable bool is_unchecked_ = false;
};

Task<void> watch_leader_task(Referee* referee, Copy copy, Env& env, Leadership& leadership) {
  bool has_returned = false;
  const auto end = [&](Referee* counting) { counting->no_longer_leads(copy, has_returned); };
  const std::unique_ptr<Referee, decltype(end)> counted(referee, end);
  if (!referee->leads(copy, leadership.fence())) co_return;
  Task<void> task = referee->subject(copy.is_old).type.leader_task(env, leadership);
  co_await std::move(task);
  const Fiber* const fiber = co_await this_fiber();
  has_returned = !fiber->cancel_requested();
}

}  // namespace

std::string with_tag(std::uint64_t tag, std::string_view body) {
  return std::string(tag_start).append(std::to_string(tag)).append(":").append(body);
}

MachineType watched_type(Referee& referee, bool is_old, std::size_t node) {
  MachineType type = referee.subject(is_old).type;
  for (RequestType& request : type.requests) {
    request.fit = [fit = std::move(request.fit)](std::string_view body) {
      take_tag(body);
      return fit(body);
    };
  }
  if (type.leader_task) {
    type.leader_task = [&referee, copy = Copy{node, is_old}](Env& env, Leadership& leadership) {
      return watch_leader_task(&referee, copy, env, leadership);
    };
  }
  type.create = [&referee, is_old, node] {
    return std::make_shared<Watched>(referee, is_old, node);
  };
  return type;
}

std::size_t check_watched(const AnyMachine& machine) {
  const auto& watched = static_cast<const Watched&>(machine);
  watched.check();
  return watched.steps();
}

bool has_diverged(const AnyMachine& machine) {
  return static_cast<const Watched&>(machine).has_diverged();
}

}  // namespace piccolo::replication::detail
