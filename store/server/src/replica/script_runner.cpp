#include "replica/script_runner.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <exception>
#include <utility>

#include "keyspace/draft.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::store {
namespace {

constexpr Duration slice_time = std::chrono::milliseconds(2);

}  // namespace

ScriptRunner::ScriptRunner(const ReplicaParts& parts)
    : env_(parts.env), sizes_(parts.sizes), keyspace_(parts.data.keyspace) {
  limits.time = parts.config.store.request_timeout / 2;
  limits.memory_bytes = 4 * parts.config.store.request_bytes;
}

std::optional<DraftedBatch> ScriptRunner::start(const WriteBatch& batch, const EntryHeader& header,
                                                bool needs_entry) {
  if (!stack_) stack_.emplace();
  limits.write_bytes = header.request_bytes;
  is_canceled_ = false;
  running_time_ = Duration::zero();
  slice_steps_max_ = sizes_.first_script_slice_steps;
  begin_slice();
  stack_->start([this, &batch, header, needs_entry] { draft(batch, header, needs_entry); });
  return std::exchange(result_, std::nullopt);
}

std::optional<DraftedBatch> ScriptRunner::resume() {
  begin_slice();
  stack_->resume();
  return std::exchange(result_, std::nullopt);
}

void ScriptRunner::cancel() noexcept {
  if (!is_paused()) return;
  env_.probes.reached("script canceled");
  is_canceled_ = true;
  try {
    stack_->resume();
  } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): it is undone either way
  }
}

// Parts after the last script need not be executed, and those after a long one wait.
void ScriptRunner::draft(const WriteBatch& batch, const EntryHeader& header, bool needs_entry) {
  DraftedBatch drafted;
  append_entry_header(drafted.entry, header);
  drafted.header_bytes = drafted.entry.size();
  Keyspace::Draft draft(keyspace_, header, *this);
  std::size_t scripts_left = batch.parts_with_scripts;
  std::string_view rest = *batch.requests;
  for (const WriteBatch::Part& part : batch.parts) {
    const bool must_wait = draft.is_full() || (part.has_script && draft.is_long());
    if (is_canceled_ || (must_wait && !drafted.parts.empty())) break;
    const std::string_view requests = rest.substr(0, part.bytes);
    rest.remove_prefix(part.bytes);
    DraftedBatch::Part& result = drafted.parts.emplace_back();
    const std::size_t begin = drafted.entry.size();
    if (part.has_script) {
      Reply replies(result.replies, part.protocol);
      drafted.entry += draft.execute(requests, replies);
      result.work = replies.work();
      result.put_off_bytes = draft.put_off_bytes();
      --scripts_left;
    } else {
      if (scripts_left > 0) draft.pass(requests);
      drafted.entry += requests;
    }
    result.bytes = drafted.entry.size() - begin;
  }
  if (drafted.entry.size() == drafted.header_bytes && !needs_entry && !draft.has_expired_keys()) {
    drafted.entry.clear();
  }
  if (!is_canceled_) result_ = std::move(drafted);
}

void ScriptRunner::begin_slice() noexcept {
  slice_began_ = counted_until_ = env_.clock.now();
  slice_steps_ = 0;
}

bool ScriptRunner::keep_running(std::uint64_t steps) {
  if (is_canceled_) return false;
  const TimePoint now = env_.clock.now();
  running_time_ += now - std::exchange(counted_until_, now);
  slice_steps_ += steps;
  if (slice_steps_ >= slice_steps_max_ || now - slice_began_ >= slice_time) {
    if (slice_steps_ >= slice_steps_max_) slice_steps_max_ *= 4;
    stack_->pause();
  }
  return !is_canceled_;
}

// At most 10 lines a second, after the first 100.
void ScriptRunner::log(int level, std::string_view text) {
  constexpr Duration interval = std::chrono::milliseconds(100);
  constexpr std::array levels{LogLevel::debug, LogLevel::debug, LogLevel::info, LogLevel::warn};
  const TimePoint now = env_.clock.now();
  if (next_log_ > now + 100 * interval) return;
  next_log_ = std::max(next_log_, now) + interval;
  env_.log.log(levels.at(static_cast<std::size_t>(level)), "A script says: {}", printable(text));
}

}  // namespace piccolo::store
