// Damaged files are moved aside, and removed when the other members have sent the data.

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "files/log_files.hpp"
#include "piccolo/consensus/detail/snapshot_names.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::store {
namespace {

// Durably. Fails if it holds a file that is not the server's.
Task<Result<void>> remove_tree(Storage& storage, std::string directory) {
  const Result<std::vector<FolderEntry>> entries = co_await storage.list(directory);
  if (!entries) co_return failure(entries.error());
  Result<void> done;
  for (const FolderEntry& entry : *entries) {
    if (!ServerFiles::is_own_name(entry.name)) continue;
    const std::string path = directory + "/" + entry.name;
    if (entry.is_folder) {
      done = co_await remove_tree(storage, path);
    } else {
      done = co_await storage.remove(path);
    }
    if (!done) co_return done;
  }
  done = co_await storage.remove(directory);
  if (done) done = co_await storage.sync_folder(".");
  co_return done;
}

Task<Result<void>> move_files_aside(Storage& storage, bool has_older_ones) {
  constexpr std::array<std::string_view, 5> names{"identity", "vote", log_directory,
                                                  snapshots_folder, ServerFiles::log_end_path};
  const std::string moving(moving_directory);
  Result<void> done = co_await storage.sync_folder(".");
  for (const std::string_view name : names) {
    const std::string path = moving + "/" + std::string(name);
    if (done) done = co_await storage.rename(name, path);
    if (!done && done.error() == std::errc::no_such_file_or_directory) done = {};
  }
  if (done) done = co_await storage.sync_folder(moving);
  if (done) done = co_await storage.sync_folder(".");
  if (!done) co_return done;
  // Then these have only what the others have sent during a repair. A bad disk must not fill up.
  if (has_older_ones) co_return co_await remove_tree(storage, moving);
  done = co_await storage.rename(moving, ServerFiles::damaged_path);
  if (done) done = co_await storage.sync_folder(".");
  co_return done;
}

}  // namespace

bool ServerFiles::is_own_name(std::string_view name) noexcept {
  constexpr std::array<std::string_view, 9> names{
      "identity",   "vote",   log_directory, log_end_path,  snapshots_folder,
      damaged_path, "backup", "new",         "identity.new"};
  if (name == moving_directory || std::ranges::find(names, name) != names.end()) return true;
  const bool is_unfinished = name.starts_with("new.");
  const std::string_view number = name.substr(is_unfinished ? 4 : 0);
  return (is_unfinished || number.size() == 10 || number.size() == 20) &&
         number.find_first_not_of("0123456789") == std::string_view::npos;
}

Task<Result<void>> ServerFiles::give_up(Storage& storage) {
  const Result<void> done = co_await storage.create_folder(moving_directory);
  if (!done && done.error() != std::errc::file_exists) co_return done;
  co_return co_await storage.sync_folder(".");
}

Task<Result<void>> ServerFiles::open_damaged() {
  const Result<std::vector<FolderEntry>> entries = co_await env_.storage.list(".");
  if (!entries) co_return failed("the directory", entries.error());
  is_repairing_ = std::ranges::count(*entries, damaged_path, &FolderEntry::name) > 0;
  if (std::ranges::count(*entries, moving_directory, &FolderEntry::name) == 0)
    co_return Result<void>();
  const bool has_older_ones = std::exchange(is_repairing_, true);
  const Result<void> done = co_await move_files_aside(env_.storage, has_older_ones);
  if (!done) co_return failed(moving_directory, done.error());
  co_return done;
}

Task<Result<void>> ServerFiles::end_repair() {
  is_repairing_ = false;
  return remove_tree(env_.storage, std::string(damaged_path));
}

}  // namespace piccolo::store
