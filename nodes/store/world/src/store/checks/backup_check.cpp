#include "store/checks/backup_check.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "piccolo/core/error.hpp"
#include "store/checks/apart.hpp"

namespace piccolo::sim {
namespace {

constexpr std::string_view restored_address = "10.9.9.9:19919";
constexpr std::uint64_t restored_segment_bytes = 4096;

// As `piccolo restore` does.
Task<Result<void>> restore_backup(Env& env, const std::string* backup) {
  const std::string_view path = store::ServerFiles::backup_path;
  const std::string_view directory = path.substr(0, path.find('/'));
  Result<void> done = co_await env.storage.create_folder(directory);
  if (!done) co_return done;
  Result<File> file = co_await env.storage.open(path, OpenMode::create);
  if (!file) co_return failure(file.error());
  done = co_await file->write_at(0, std::as_bytes(std::span(*backup)));
  if (!done) co_return done;
  store::ServerFiles files(env, restored_segment_bytes);
  std::string address(restored_address);
  co_return co_await files.restore(std::move(address));
}

std::string complaint_about_restored(const raft::Stored& stored, const store::ServerFiles& files,
                                     raft::Index committed, const ConsensusLedger& ledger) {
  const raft::Position last = stored.snapshot.last_included;
  if (last.index < committed) {
    return fmt::format("it ends with entry {}, but entry {} was committed before the command",
                       last.index, committed);
  }
  // The ledger has no entries if the nodes report only what they apply.
  const bool is_other =
      last.index <= ledger.commit_index() && ledger.committed(last.index).at != last;
  if (last.index >= ledger.data.size() || is_other) {
    return fmt::format("it ends with entry {} of term {}, which nobody has applied", last.index,
                       last.term);
  }
  if (stored.log.last() != last) return "the log of the new store does not begin after it";
  if (stored.vote.term < last.term) return "the new store has an older term than its data";
  if (files.cluster() == 0 || files.cluster() == ledger.cluster)
    return "the new store is not a cluster of its own";
  raft::Configuration alone;
  alone.servers.push_back({files.id(), std::string(restored_address), true});
  return stored.snapshot.configuration == alone ? "" : "the new server is not the only member";
}

Task<std::string> check_intact_backup(Env& env, const std::string* backup, raft::Index committed,
                                      const ConsensusLedger* ledger) {
  const Result<void> done = co_await restore_backup(env, backup);
  if (!done) co_return "it cannot be restored: " + error_name(done.error());
  store::ServerFiles files(env, restored_segment_bytes);
  const Result<raft::Stored> stored = co_await files.open();
  if (!stored) co_return "the new store does not start: " + files.problem();
  const std::string complaint = complaint_about_restored(*stored, files, committed, *ledger);
  if (!complaint.empty()) co_return complaint;
  co_return co_await check_snapshot_data(&files, ledger->data[stored->snapshot.last_included.index],
                                         true);
}

Task<std::string> check_damaged_backup(Env& env, const std::string* backup) {
  const Result<void> done = co_await restore_backup(env, backup);
  if (done) co_return std::string("a damaged copy of it is restored");
  store::ServerFiles files(env, restored_segment_bytes);
  const Result<raft::Stored> stored = co_await files.open();
  co_return std::string(stored ? "a store starts with what a failed restore has left" : "");
}

std::string damaged_copy(std::string backup, Draws& draws) {
  constexpr std::size_t end_bytes = 16;  // the empty slice that ends the file
  const std::size_t place = draws.below(backup.size());
  if (draws.chance(1, 2)) {
    backup[place] = static_cast<char>(backup[place] ^ 1);
  } else {
    backup.resize(draws.chance(1, 2) ? place : backup.size() - end_bytes);
  }
  return backup;
}

}  // namespace

std::string complaint_about_backup(const std::string& backup, raft::Index committed,
                                   const ConsensusLedger& ledger, Draws& draws) {
  std::string complaint = check_apart(
      {}, [&](Env& env) { return check_intact_backup(env, &backup, committed, &ledger); });
  if (!complaint.empty()) return complaint;
  const std::string damaged = damaged_copy(backup, draws);
  return check_apart({}, [&damaged](Env& env) { return check_damaged_backup(env, &damaged); });
}

}  // namespace piccolo::sim
