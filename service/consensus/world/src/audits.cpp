#include "piccolo/consensus/world/audits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/consensus/world/apart.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_sim/crash_states.hpp"
#include "piccolo/sim/scenario.hpp"

namespace piccolo::sim {
namespace {

constexpr std::uint64_t audits_max = 12;  // in a run

constexpr std::uint64_t audited_segment_bytes = 4096;

Task<std::string> open_copy(Env& env, const AuditedFiles* audited, const ConsensusLedger* ledger,
                            const ServerPromises* promises) {
  store::ServerFiles files(env, audited_segment_bytes, audited->application);
  const Result<raft::Stored> stored = co_await files.open();
  const bool has_given_up = stored ? files.is_repairing() && files.id() != promises->id
                                   : stored.error() == Errc::damaged_data;
  if (promises->is_damaged && has_given_up) co_return std::string();
  if (!stored) co_return "it does not start: " + files.problem();
  const ServerState state{files.id(), files.cluster(), stored->vote, stored->snapshot, stored->log};
  const std::string complaint = ledger->complaint_about(state, *promises);
  if (!complaint.empty()) co_return complaint;
  const raft::Index last = stored->snapshot.last_included.index;
  if (last >= ledger->data.size())
    co_return std::string("its snapshot has entries that nobody has applied");
  if (promises->is_damaged) co_return std::string();  // it finds that when it loads the snapshot
  Task<std::string> checking = audited->check_snapshot(&files, ledger->data[last]);
  co_return co_await std::move(checking);
}

// A member that started without this part of its files would break its promises.
Task<std::string> open_without(Env& env, const AuditedFiles* audited, std::string name) {
  Result<void> removed;
  if (name == "log") removed = co_await empty_directory(env, name);
  if (removed) removed = co_await env.storage.remove(name);
  if (!removed) co_return fmt::format("it has no `{}`", name);
  store::ServerFiles files(env, audited_segment_bytes, audited->application);
  const Result<raft::Stored> stored = co_await files.open();
  co_return stored ? fmt::format("it even starts if `{}` is deleted", name) : std::string();
}

// Starts and stops the files cleanly, so that they know where their log ends.
Task<Result<void>> stop_cleanly(Env& env, const AuditedFiles* audited) {
  store::ServerFiles files(env, audited_segment_bytes, audited->application);
  const Result<raft::Stored> stored = co_await files.open();
  if (!stored) co_return failure(stored.error());
  Scope marking(env.executor);
  marking.spawn(files.mark_log_end());
  const Result<void> slept = co_await env.clock.sleep_for(std::chrono::milliseconds(10));
  marking.cancel();
  co_await marking.join();
  co_return slept;
}

// It looks like a write that a power loss has interrupted.
Task<Result<void>> empty_last_sector_of_log(Storage& storage) {
  constexpr std::array<std::byte, 512> sector{};
  const Result<std::vector<FolderEntry>> segments = co_await storage.list("log");
  if (!segments) co_return failure(segments.error());
  if (segments->empty()) co_return Result<void>();
  const std::string path = "log/" + std::ranges::max(*segments, {}, &FolderEntry::name).name;
  Result<File> file = co_await storage.open(path, OpenMode::write);
  if (!file) co_return failure(file.error());
  const Result<std::uint64_t> size = co_await file->size();
  if (!size) co_return failure(size.error());
  std::vector<std::byte> content(*size);
  const Result<std::uint64_t> got = co_await file->read_at(0, content);
  if (!got) co_return failure(got.error());
  std::size_t end = content.size();
  while (end > 0 && content[end - 1] == std::byte()) --end;
  if (end == 0) co_return Result<void>();
  const std::size_t begin = (end - 1) / sector.size() * sector.size();
  co_return co_await file->write_at(begin, std::span(sector).first(end - begin));
}

// No fault of a campaign does this: without a clean stop before it, the store cannot tell.
Task<std::string> open_without_log_end(Env& env, const AuditedFiles* audited,
                                       const ConsensusLedger* ledger, ServerPromises promises) {
  Result<void> done = co_await stop_cleanly(env, audited);
  if (done) done = co_await empty_last_sector_of_log(env.storage);
  if (!done) co_return "its log cannot be shortened: " + error_name(done.error());
  promises.is_damaged = true;
  const std::string complaint = co_await open_copy(env, audited, ledger, &promises);
  if (complaint.empty()) co_return complaint;
  co_return "a start, a clean stop and the loss of the last sector of its log, " + complaint;
}

// The file has two copies of the vote, one at the start of each page. Either must be enough.
BitFlip flip_in_vote(Draws& draws) {
  const std::uint64_t page = draws.below(2);
  return {0, 4096 * page + draws.below(40), "vote"};
}

}  // namespace

DiskAudits::DiskAudits(Simulation& sim, const ConsensusLedger& ledger, AuditedFiles files)
    : sim_(sim),
      ledger_(ledger),
      files_(std::move(files)),
      is_on_(sim.parameters().count("audits") > 0),
      draws_(sim.random().stream("audits")) {}

void DiskAudits::consider(Occasion occasion, std::size_t node, const ServerPromises& promises) {
  if (is_on_ && count_ < audits_max && draws_.chance(1, static_cast<std::uint64_t>(occasion)))
    audit(occasion, node, promises);
}

void DiskAudits::audit(Occasion occasion, std::size_t node, const ServerPromises& promises) {
  ++count_;
  World& world = sim_.world();
  const bool loses_all = draws_.chance(1, 2);
  const PowerLossOutcome left = after_power_loss(
      take_image_of_process(world, static_cast<ProcessId>(node)), world.now(),
      sim_.scenario().file_system.value_or(FileSystem::posix),
      [&](std::uint64_t options) { return loses_all ? options - 1 : draws_.below(options); });
  // At other moments, a crash may have left the other copy incomplete.
  const bool flips =
      occasion != Occasion::names_changed && !promises.is_damaged && draws_.chance(1, 4);
  std::string complaint = check_apart(
      left.image, [&](Env& env) { return open_copy(env, &files_, &ledger_, &promises); },
      [&](World& apart) {
        if (flips) apart.inject(flip_in_vote(draws_));
      });
  const bool may_damage = complaint.empty() && promises.kept != nullptr && !promises.is_damaged;
  if (may_damage && draws_.chance(1, 16)) {
    complaint = check_apart(left.image, [&](Env& env) {
      return open_without_log_end(env, &files_, &ledger_, promises);
    });
  } else if (may_damage && draws_.chance(1, 16)) {
    constexpr std::array names{"identity", "vote", "log"};
    const char* const name = names[draws_.below(names.size())];
    complaint = check_apart(left.image,
                            [this, name](Env& env) { return open_without(env, &files_, name); });
  }
  if (complaint.empty()) return;
  std::string detail =
      fmt::format("after a power loss of n{} at this moment, {}", node + 1, complaint);
  for (const std::string& loss : left.losses) detail += "\n  " + loss;
  if (flips) detail += "\n  one of the two copies in `vote` had a flipped bit";
  sim_.violated("durable", detail);
}

}  // namespace piccolo::sim
