#include "replica/script_runner.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "keyspace/draft.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::store {

ScriptRunner::ScriptRunner(const ReplicaParts& parts, SlicedWork& work)
    : env_(parts.env), keyspace_(parts.data.keyspace), work_(work) {
  limits.time = parts.config.store.request_timeout / 2;
  limits.memory_bytes = 4 * parts.config.store.request_bytes;
}

std::optional<DraftedBatch> ScriptRunner::start(const WriteBatch& batch, const EntryHeader& header,
                                                bool needs_entry) {
  limits.write_bytes = header.request_bytes;
  is_canceled_ = false;
  work_.start([this, &batch, header, needs_entry] { draft(batch, header, needs_entry); });
  return take_result();
}

std::optional<DraftedBatch> ScriptRunner::resume() {
  work_.resume();
  return take_result();
}

// It can also pause while the draft is undone.
std::optional<DraftedBatch> ScriptRunner::take_result() {
  is_paused_ = work_.is_paused();
  return is_paused_ ? std::nullopt : std::exchange(result_, std::nullopt);
}

void ScriptRunner::cancel() noexcept {
  if (!std::exchange(is_paused_, false)) return;
  env_.probes.reached("script canceled");
  is_canceled_ = true;
  work_.finish();
  result_.reset();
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
  result_ = std::move(drafted);
}

bool ScriptRunner::keep_running(std::uint64_t steps) {
  work_.pause_if_due(steps);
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
