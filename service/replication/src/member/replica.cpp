// Applies entries, and writes and loads snapshots.

#include "member/replica.hpp"

#include <fmt/format.h>

#include <exception>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/offload.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {
namespace {

constexpr std::string_view the_snapshot = "the snapshot";

consensus::Sizes sizes_for(const MachineType& type, const Probes& probes) {
  consensus::Sizes sizes;
  if (type.format == first_format) sizes.links.versions.newest = 8;
  sizes.slice_bytes = std::size_t{1} << 20U;
  sizes.apply_bytes = std::size_t{256} << 10U;
  sizes.batch_bytes = std::size_t{256} << 10U;
  sizes.snapshot_divisor = 8;
  sizes.shrink_in_simulations(probes);
  return sizes;
}

consensus::Settings settings_for(const MachineType& type, const MemberOptions& options) {
  consensus::Settings settings;
  settings.application = type.name;
  settings.terms = terms_for(type.name);
  settings.self = options.address;
  settings.hosts = options.members;
  settings.client_address = HostPort(options.address.host, options.client_port).to_string();
  settings.heartbeat = options.heartbeat;
  settings.leader_timeout = options.leader_timeout;
  settings.log_bytes = options.log_bytes;
  settings.request_bytes = options.request_bytes_max;
  settings.version = type.version;
  settings.format = type.format;
  settings.holds_versions = options.hold_versions;
  return settings;
}

}  // namespace

consensus::Terms terms_for(std::string_view application) {
  return {.service = "group",
          .program = application,
          .hosts = "`members`",
          .own_address = "`address`",
          .add_command = "`member add`",
          .restore_command = "`restore`",
          .directory = "the --directory of a member",
          .changes = "commands"};
}

Replica::Replica(Env& env, std::shared_ptr<const MachineType> type, const MemberOptions& options,
                 UserCalls& calls, consensus::MemberObserver* observer)
    : env_(env),
      type_(std::move(type)),
      options_(options),
      calls_(calls),
      sizes_(sizes_for(*type_, env.probes)),
      driver_(env, settings_for(*type_, options), sizes_, *this, observer) {}

const AnyMachine* Replica::machine() const noexcept {
  const bool is_complete = state_ && !has_stopped_ && !driver_.progress().is_loading;
  return is_complete ? &state_->machine() : nullptr;
}

void Replica::stopped() {
  has_stopped_ = true;
  not_leading();
  for (const auto& round :
       {std::exchange(arrived_, nullptr), std::exchange(confirming_, nullptr)}) {
    if (!round) continue;
    round->index = 0;
    round->confirmed.notify();
  }
  state_changed_.notify();
}

std::error_code Replica::stop(std::string_view place) {
  std::error_code why;
  try {
    throw;
  } catch (const Unreadable& error) {
    why = Errc::unknown_version;
    env_.log.error(
        "This member stops, because {} has {}. Nothing is lost. Start a version of the program "
        "that can read it",
        place, error.what());
  } catch (const MachineFailed& error) {
    why = Error::machine_failed;
    env_.log.error(
        "This member stops at {}, because {}. Nothing is lost. Correct the state machine, and "
        "start "
        "the member again",
        place, error.what());
  }
  has_stopped_ = true;
  driver_.check(failure(why));
  return why;
}

// Clients ask the leader themselves.
Task<consensus::ForwardResult> Replica::execute_forwarded(consensus::ForwardedRequest) {
  co_return consensus::ForwardResult(consensus::ForwardResult::Outcome::not_executed);
}

void Replica::elected() {
  own_term_ = driver_.raft().term();
  const bool is_first = std::exchange(own_first_, driver_.raft().log().last_index()) == 0;
  if (is_first && type_->leader_task) driver_.spawn(run_leader_tasks());
}

// ---- entries ----

consensus::Versions Replica::versions_of(std::string_view entry) const {
  const EntryStart start = start_of(entry);
  return {start.version, start.format};
}

Result<void> Replica::apply_committed() {
  const raft::Raft& raft = driver_.raft();
  const consensus::Progress& progress = driver_.progress();
  for (std::size_t bytes = 0; progress.applied < raft.commit_index();) {
    if (is_busy_ || is_snapshot_live_ || has_stopped_) break;
    if (bytes >= sizes_.apply_bytes || calls_.time_of_turn() > options_.heartbeat) {
      driver_.wake();
      break;
    }
    bytes += raft.log()[progress.applied + 1].bytes();
    try {
      apply_next();
    } catch (...) {
      return failure(stop(fmt::format("entry {} of the log", progress.applied + 1)));
    }
  }
  calls_.end_turn();
  state_changed_.notify();
  if (!has_stopped_) driver_.snapshots().take_if_due();
  return {};
}

void Replica::apply_next() {
  const raft::Index index = driver_.progress().applied + 1;
  const raft::Entry entry = driver_.raft().log()[index];
  const raft::Position at{index, entry.term};
  Batch* const batch =
      !proposed_.empty() && proposed_.front()->at == at ? proposed_.front().get() : nullptr;
  calls_.at_entry(index);
  const bool compares = entry.kind == raft::Entry::Kind::command &&
                        state_->apply(*entry.data, batch != nullptr ? &batch->outcomes : nullptr);
  versions_ = {state_->version(), state_->format()};
  if (batch != nullptr) {
    finish(*batch, std::nullopt);
    proposed_.pop_front();
  }
  PICCOLO_ASSERT(proposed_.empty() || proposed_.front()->at.index > index,
                 "a leader's own entries cannot be replaced");
  if (compares) return compare(at, entry);
  driver_.applied(at, entry, 0);
}

// ---- work on the whole state ----

void Replica::work_apart(std::string place, std::function<void()> work,
                         std::function<void()> done) {
  PICCOLO_ASSERT(!is_busy_, "only one worker at a time may use the state");
  is_busy_ = true;
  driver_.spawn(await_work(std::move(place), std::move(work), std::move(done)));
}

Task<void> Replica::await_work(std::string place, std::function<void()> work,
                               std::function<void()> done) {
  // The user's `snapshot` need not be safe for two threads.
  while (snapshot_) {
    const Result<void> waited = co_await state_changed_.wait();
    if (!waited) co_return;
  }
  try {
    const Result<void> worked = co_await offload(env_, std::move(work));
    if (!worked) co_return;  // the member stops, and the worker may still use the state
  } catch (...) {
    static_cast<void>(stop(place));
    co_return;
  }
  is_busy_ = false;
  done();
  state_changed_.notify();
  driver_.wake();
}

Task<Result<void>> Replica::until_idle() { co_return co_await state_changed_.wait(); }

// ---- snapshots ----

void Replica::begin_snapshot() {
  const auto slices = std::make_shared<Slices>();
  is_snapshot_wanted_ = true;
  is_snapshot_live_ = state_->is_snapshot_live();
  work_apart(
      std::string(the_snapshot),
      [state = state_, slices, bytes = sizes_.slice_bytes] { *slices = state->snapshot(bytes); },
      [this, slices] {
        if (is_snapshot_wanted_) snapshot_ = std::move(*slices);
      });
}

Result<bool> Replica::next_slice(std::string& slice, std::size_t) {
  if (has_stopped_) return failure(std::errc::operation_canceled);
  try {
    const ObservedCall call(&calls_, "snapshot");
    slice = snapshot_();
  } catch (...) {
    return failure(stop(the_snapshot));
  }
  calls_.end_turn();
  if (slice.empty()) drop_snapshot();  // so that commands go on while the file is synced
  return !slice.empty();
}

void Replica::drop_snapshot() {
  snapshot_ = nullptr;
  is_snapshot_wanted_ = false;
  state_changed_.notify();
  if (std::exchange(is_snapshot_live_, false)) driver_.wake();
}

Result<void> Replica::clear() {
  state_.reset();  // first, so that the memory is not needed twice
  try {
    state_ = std::make_shared<State>(type_, &calls_);
  } catch (...) {
    return failure(stop("its start"));
  }
  return {};
}

Result<void> Replica::restore(std::string_view slice) {
  try {
    const ObservedCall call(&calls_, "restore");
    state_->restore(slice);
  } catch (...) {
    return failure(stop(the_snapshot));
  }
  calls_.end_turn();
  return {};
}

void Replica::end_restore() {
  work_apart(std::string(the_snapshot), [state = state_] { state->end_restore(); }, [] {});
}

void Replica::loaded() { versions_ = {state_->version(), state_->format()}; }

}  // namespace piccolo::replication::detail
