// Applies one entry of the log: its version, its time, and its commands within their sessions.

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

std::uint32_t version_in(std::string_view entry) {
  const Result<EntryStart> start = rpc::Codec<EntryStart>::decode(entry);
  return start && start->format == stored_format ? start->version : 0;
}

State::State(std::shared_ptr<const MachineType> type)
    : type_(std::move(type)),
      machine_(call_user_code([] { return "the constructor"; }, type_->create)) {
  head_.application = type_->name;
  head_.writer_version = type_->version;
}

bool State::apply(std::string_view entry, std::vector<CommandOutcome>* outcomes) {
  const Result<Entry> decoded = rpc::Codec<Entry>::decode(entry);
  if (!decoded || decoded->format != stored_format)
    throw Unreadable("a format that this release of Piccolo does not know");
  begin_entry(*decoded);
  if (outcomes != nullptr) outcomes->reserve(decoded->commands.size());
  for (const LoggedCommand& command : decoded->commands) {
    CommandOutcome outcome = execute(command, *decoded);
    if (outcomes != nullptr) outcomes->push_back(std::move(outcome));
  }
  const WallTime oldest = head_.time - std::min(decoded->session_timeout, head_.time - WallTime());
  sessions_.expire(oldest, decoded->sessions_max);
  return decoded->compares;
}

void State::begin_entry(const Entry& entry) {
  if (entry.version > type_->version)
    throw Unreadable(fmt::format("version {} of `{}`", entry.version, type_->name));
  head_.time = std::max(head_.time, entry.time);
  while (head_.version < entry.version) {
    has_changed_ = true;
    ++head_.version;
    call_user_code([this] { return fmt::format("`upgrade({})`", head_.version); },
                   [this] { machine_->upgrade(head_.version); });
  }
}

CommandOutcome State::execute(const LoggedCommand& command, const Entry& entry) {
  if (command.session == 0) {
    const std::uint64_t id = sessions_.open(++head_.opened_sessions, head_.time);
    return {true, rpc::Codec<std::uint64_t>::encode(id)};
  }
  Session* const session = sessions_.use(command.session, head_.time);
  // Nobody waits for a command below `first_open`, and its reply may have been dropped.
  if (session == nullptr || command.number < session->first_open) return {false, {}};
  session->first_open = std::max(session->first_open, command.first_open);
  auto& replies = session->replies;
  replies.erase(replies.begin(), replies.lower_bound(session->first_open));
  const auto [saved, is_new] = replies.try_emplace(command.number);
  if (is_new) saved->second = run_command(command, entry);
  return {true, saved->second};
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
  const Context context{++head_.commands, head_.time, head_.version};
  std::optional<std::string> reply =
      call_user_code([&] { return fmt::format("`apply` of the command `{}`", command.name); },
                     [&] { return machine_->apply(*request, command.body, context); });
  if (!reply) throw unreadable("cannot decode");
  has_changed_ = true;
  if (head_.replies_hash)
    head_.replies_hash = checksum(std::as_bytes(std::span(*reply)), *head_.replies_hash);
  return *std::move(reply);
}

StateHash State::hash() const {
  std::uint64_t bytes = 0;
  std::uint64_t hash = mix(mix(sessions_.hash(), head_.commands), head_.opened_sessions);
  hash = mix(hash, static_cast<std::uint64_t>(head_.time.time_since_epoch().count()));
  call_user_code([] { return "encoding the state"; },
                 [&] {
                   const Slices slices = machine_->snapshot(type_->is_sliced(head_.version));
                   for (std::string slice = slices(); !slice.empty(); slice = slices()) {
                     hash = checksum(std::as_bytes(std::span(slice)), hash);
                     bytes += slice.size();
                   }
                 });
  return {hash, bytes};
}

void State::compared(std::uint64_t hash) noexcept {
  const std::optional<std::uint64_t> replies = std::exchange(head_.replies_hash, 0);
  head_.digest = replies ? std::optional(mix(hash, *replies)) : std::nullopt;
  has_changed_ = false;
}

}  // namespace piccolo::replication::detail
