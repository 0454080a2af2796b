// Applies one entry of the log: its version, its time, its timer, and its commands within their
// sessions.

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "piccolo/core/checksum.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/rpc/codec.hpp"
#include "state/state.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {

// The decoder would skip the commands one by one, so this stops after the two numbers.
EntryStart start_of(std::string_view entry) {
  rpc::detail::CborReader reader(entry);
  EntryStart start;
  const bool is_read = reader.head() && rpc::detail::get(reader, start.format, 0) &&
                       rpc::detail::get(reader, start.version, 0);
  return is_read && start.format >= first_format && start.format <= newest_format ? start
                                                                                  : EntryStart();
}

State::State(std::shared_ptr<const MachineType> type, CallObserver* calls)
    : type_(std::move(type)),
      machine_(call_user_code([] { return "the constructor"; }, type_->create)),
      calls_(calls) {
  head_.application = type_->name;
  head_.writer_version = type_->version;
}

bool State::apply(std::string_view entry, std::vector<CommandOutcome>* outcomes) {
  const Result<Entry> decoded = rpc::Codec<Entry>::decode(entry);
  if (!decoded || decoded->format < first_format || decoded->format > type_->format)
    throw Unreadable("a format that this release of Piccolo does not know");
  begin_entry(*decoded);
  if (decoded->runs_timers && decoded->commands.empty()) run_timer();
  if (outcomes != nullptr) outcomes->reserve(decoded->commands.size());
  for (const LoggedCommand& command : decoded->commands) {
    if (decoded->runs_timers) run_timer();
    CommandOutcome outcome = execute(command, *decoded);
    if (outcomes != nullptr) outcomes->push_back(std::move(outcome));
  }
  update_next_timer();
  const WallTime now = session_time();
  const Duration timeout = std::max(decoded->session_timeout, Duration(0));
  sessions_.expire(now - std::min(timeout, now - WallTime()), decoded->sessions_max);
  if (!decoded->compares) return false;
  compared_replies_ = std::exchange(head_.replies_hash, 0);
  head_.digest.reset();
  has_changed_ = false;
  return true;
}

void State::begin_entry(const Entry& entry) {
  if (entry.version > type_->version)
    throw Unreadable(fmt::format("version {} of `{}`", entry.version, type_->name));
  head_.time = std::max(head_.time, entry.time);
  if (entry.format > head_.format) {
    head_.format = entry.format;
    sessions_.set_back(session_time());
  } else if (head_.format > first_format) {
    const Duration room = Duration::max() / 2 - std::min(head_.elapsed, Duration::max() / 2);
    head_.elapsed += std::clamp(entry.elapsed, Duration(0), room);
  }
  while (head_.version < entry.version) {
    has_changed_ = true;
    ++head_.version;
    const ObservedCall call(calls_, "upgrade");
    call_user_code([this] { return fmt::format("`upgrade({})`", head_.version); },
                   [this] { machine_->upgrade(head_.version); });
  }
}

// If the user's function leaves something that is due, it runs again with the next command or
// entry.
void State::run_timer() {
  if (!type_->has_timers(head_.version))
    throw Unreadable(fmt::format("timers, which this program does not have in version {} of `{}`",
                                 head_.version, type_->name));
  update_next_timer();
  if (!next_timer_ || *next_timer_ > head_.elapsed) return;
  ++head_.timer_runs;
  has_changed_ = true;
  const ObservedCall call(calls_, "on_timer");
  call_user_code([] { return "`on_timer`"; }, [this] { machine_->on_timer(context()); });
}

void State::update_next_timer() {
  if (!type_->has_timers(head_.version) || next_timer_as_of_ == changes()) return;
  const ObservedCall call(calls_, "next_timer");
  next_timer_ =
      call_user_code([] { return "`next_timer`"; }, [this] { return machine_->next_timer(); });
  next_timer_as_of_ = changes();
}

WallTime State::session_time() const noexcept {
  return head_.format == first_format ? head_.time : WallTime(head_.elapsed);
}

CommandOutcome State::execute(const LoggedCommand& command, const Entry& entry) {
  if (command.session == 0) {
    const std::uint64_t id = sessions_.open(head_.index_base + ++head_.opened_sessions, head_.time);
    sessions_.use(id, session_time());
    return {std::nullopt, rpc::Codec<std::uint64_t>::encode(id)};
  }
  Session* const session = sessions_.use(command.session, session_time());
  // Nobody waits for a command below `first_open`, and its reply may have been dropped.
  if (session == nullptr || command.number < session->first_open)
    return {Error::session_expired, {}};
  sessions_.release(*session, command.first_open);
  const auto saved = session->replies.find(command.number);
  if (saved != session->replies.end()) return {std::nullopt, saved->second};
  if (command.is_control() && head_.format > first_format) return control(*session, command);
  if (session->abandoned.contains(command.number)) return {Error::not_executed, {}};
  std::string reply = run_command(command, entry);
  return {std::nullopt, sessions_.save_reply(*session, command.number, std::move(reply))};
}

// The session has no reply with this number.
CommandOutcome State::control(Session& session, const LoggedCommand& command) {
  if (command.body == settle_body) {
    session.abandoned.insert(command.number);
    return {Error::not_executed, {}};
  }
  if (command.body == close_body) sessions_.close(session.id);
  return {};
}

std::string State::run_command(const LoggedCommand& command, const Entry& entry) {
  const auto unreadable = [&](std::string_view problem) {
    return Unreadable(fmt::format("the command `{}`, which version {} of `{}` {}",
                                  printable(command.name), type_->version, type_->name, problem));
  };
  const std::optional<std::size_t> request = type_->find(command.name, false);
  if (!request) throw unreadable("does not know");
  // A newer leader may have accepted fields that this version would silently skip.
  const auto fit = [&] { return type_->requests[*request].fit(command.body); };
  if (entry.leader_version > type_->version &&
      call_user_code([] { return "the command's codec"; }, fit) == Fit::has_unknown_fields)
    throw unreadable("knows with fewer fields");
  ++head_.commands;
  const ObservedCall call(calls_, "apply", type_->requests[*request].name);
  std::optional<std::string> reply =
      call_user_code([&] { return fmt::format("`apply` of the command `{}`", command.name); },
                     [&] { return machine_->apply(*request, command.body, context()); });
  if (!reply) throw unreadable("cannot decode");
  has_changed_ = true;
  if (head_.replies_hash)
    head_.replies_hash = checksum(std::as_bytes(std::span(*reply)), *head_.replies_hash);
  return *std::move(reply);
}

bool StateHash::add_slice() {
  const std::string slice = call_user_code([] { return "encoding the state"; }, slices);
  if (slice.empty()) {
    slices = nullptr;
    return false;
  }
  value = checksum(std::as_bytes(std::span(slice)), value);
  bytes += slice.size();
  return true;
}

StateHash State::begin_hash() const {
  StateHash hash;
  hash.value = mix(mix(sessions_.hash(), head_.commands), head_.opened_sessions);
  hash.value = mix(hash.value, static_cast<std::uint64_t>(head_.time.time_since_epoch().count()));
  if (head_.format > first_format)
    hash.value =
        mix(mix(hash.value, head_.last_index()), static_cast<std::uint64_t>(head_.elapsed.count()));
  hash.machine = machine_;
  hash.slices = call_user_code([] { return "encoding the state"; },
                               [&] { return machine_->snapshot(type_->is_sliced(head_.version)); });
  return hash;
}

StateHash State::hash() const {
  StateHash hash = begin_hash();
  while (hash.add_slice()) continue;
  return hash;
}

void State::compared(std::uint64_t hash) noexcept {
  if (compared_replies_) head_.digest = mix(hash, *compared_replies_);
  has_compared_ = true;
}

bool State::has_views() const noexcept {
  return type_->is_sliced(head_.version) && type_->applies_during_snapshot;
}

}  // namespace piccolo::replication::detail
