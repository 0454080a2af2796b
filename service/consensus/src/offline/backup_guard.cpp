#include "piccolo/consensus/detail/backup_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <span>
#include <system_error>
#include <tuple>
#include <utility>

#include "files/stored_format.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/offline.hpp"

namespace piccolo::consensus {
namespace {

namespace fs = std::filesystem;

// The store writes this file first, and removes any that an interrupted backup has left. It is
// beside the target of a symbolic link, even if that target does not exist yet.
fs::path temporary_file_for(fs::path path) {
  constexpr int links_max = 40;
  std::error_code ignored;
  for (int links = 0; links < links_max && fs::is_symlink(path, ignored); ++links)
    path = path.parent_path() / fs::read_symlink(path, ignored);
  return path += ".part";
}

// It compares inodes, so links and other spellings of a path make no difference.
void require_no_input(const std::string& path, const std::string& input) {
  std::error_code ignored;
  if (!fs::is_regular_file(input, ignored)) return;
  for (const fs::path& written : {fs::path(path), temporary_file_for(path)}) {
    if (!fs::equivalent(written, input, ignored)) continue;
    throw BadPath(fmt::format("--output: `{}` is an input of this command{}; write to another file",
                              one_line(written.string()),
                              written == input ? "" : " (`" + one_line(input) + "`)"));
  }
}

}  // namespace

BackupGuard::BackupGuard(std::string path, Options options)
    : path_(std::move(path)), options_(std::move(options)) {
  for (const std::string& input : options_.inputs) require_no_input(path_, input);
  static_cast<void>(read_old_backup());
}

void BackupGuard::begin(std::string_view first_part) {
  new_ =
      store::snapshot_at_beginning(std::as_bytes(std::span(first_part))).value_or(raft::Snapshot());
}

// The file is read again, because it may have changed during a long transfer.
void BackupGuard::require_replaceable(bool is_disputed) const {
  const std::optional<raft::Snapshot> old = read_old_backup();
  if (!old) return;
  const auto is_member = [this](const raft::Server& server) {
    return new_.configuration.find(server.id) != nullptr;
  };
  if (std::ranges::none_of(old->configuration.servers, is_member)) {
    refuse(fmt::format(
        "is a backup that shares no member with this {}, so it may be the only copy of other data",
        options_.terms.service));
  }
  if (is_disputed) {
    refuse("is a backup, and the members have different data, so the new one may be wrong");
  }
  // The members may have been started from old copies of their directories. Positions are compared
  // as Raft compares logs.
  const raft::Position before = old->last_included;
  const raft::Position after = new_.last_included;
  if (std::tie(after.term, after.index) < std::tie(before.term, before.index)) {
    refuse(fmt::format(
        "is a backup with newer data: it ends at entry {} of term {}, and the new one at entry {} "
        "of term {}",
        before.index, before.term, after.index, after.term));
  }
}

std::optional<raft::Snapshot> BackupGuard::read_old_backup() const {
  // This is far more than the list of members takes.
  constexpr std::size_t beginning_bytes_max = std::size_t{1} << 20U;
  if (options_.is_forced) return std::nullopt;
  std::error_code ignored;
  if (fs::is_block_file(path_, ignored)) refuse("is a disk");
  // A pipe or a terminal has nothing to lose, and neither has an empty file, as from `mktemp`.
  if (!fs::is_regular_file(path_, ignored) || fs::is_empty(path_, ignored)) return std::nullopt;
  std::string beginning(beginning_bytes_max, '\0');
  std::ifstream file(path_, std::ios::binary);
  file.read(beginning.data(), std::ssize(beginning));
  if (!file && !file.eof()) refuse("exists and cannot be read");
  beginning.resize(static_cast<std::size_t>(file.gcount()));
  std::optional<raft::Snapshot> old =
      store::snapshot_at_beginning(std::as_bytes(std::span(beginning)));
  if (!old) refuse("exists and is not a backup");
  if (options_.is_offline) {
    refuse(
        "is a backup, and a stopped member cannot show that the other members have the same data, "
        "so the new one may be wrong");
  }
  return old;
}

void BackupGuard::refuse(std::string_view why) const {
  throw BadPath(fmt::format("--output: {} {}; use another name, or --force to replace it",
                            one_line(path_), why));
}

}  // namespace piccolo::consensus
