#include "piccolo/consensus/detail/offline.hpp"

#include <dirent.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstdlib>
#include <memory>
#include <system_error>
#include <vector>

#include "files/log_files.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/snapshot_names.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::consensus {
namespace {

namespace fs = std::filesystem;

std::error_code errno_code() { return {errno, std::generic_category()}; }

struct CloseDirectory {
  void operator()(DIR* directory) const noexcept { ::closedir(directory); }
};
using OpenDirectory = std::unique_ptr<DIR, CloseDirectory>;

// Holds the lock of a running node meanwhile.
void copy_stopped_member(const fs::path& directory, const fs::path& to) {
  const OpenDirectory lock(::opendir(directory.c_str()));
  std::error_code error;
  if (!lock || ::flock(::dirfd(lock.get()), LOCK_SH | LOCK_NB) != 0) error = errno_code();
  // The data does not depend on the vote, so a disk that cannot read it is no obstacle.
  std::error_code ignored;
  if (!error && !fs::copy_file(directory / "vote", to / "vote", ignored))
    fs::remove(to / "vote", ignored);
  constexpr std::array<std::string_view, 3> names{"log", "snapshots", ServerFiles::log_end_path};
  for (const std::string_view name : names) {
    if (error || !fs::exists(directory / name, error)) continue;
    if (fs::is_directory(directory / name, error)) fs::create_directory(to / name, error);
    if (!error) fs::copy(directory / name, to / name, fs::copy_options::recursive, error);
  }
  if (error == std::errc::operation_would_block) {
    throw BadPath(fmt::format("`{}` is in use; stop its node first", one_line(directory.string())));
  }
  // The original may be read-only.
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(to)) {
    if (!error) fs::permissions(entry, fs::perms::owner_write, fs::perm_options::add, error);
  }
  if (!error) return;
  throw BadPath(
      fmt::format("cannot copy `{}` to `{}`: {}; it must be readable, and the copy needs space",
                  one_line(directory.string()), one_line(to.string()), error_name(error)));
}

std::string explain_salvage(const std::error_code& why, const Remains& salvaged,
                            const fs::path& directory, const Terms& terms) {
  if (why == Errc::foreign_data) return salvaged.problem;
  if (why == std::errc::no_message_available && salvaged.problem.empty()) {
    const fs::path aside = directory / ServerFiles::damaged_path;
    std::error_code ignored;
    if (fs::exists(aside, ignored))
      return fmt::format("its node has moved the data aside; use `{}`", aside.string());
    return fmt::format("it holds no {} data; use {}", terms.service, terms.directory);
  }
  const std::string what =
      salvaged.problem.empty() ? std::string(error_name(why)) : salvaged.problem;
  if (why == Errc::unknown_version)
    return fmt::format("{}; use the version of {} that wrote it", what, terms.program);
  if (why == std::errc::no_space_on_device) return what + "; free some space for a copy";
  return what + "; use the directory of another member, or a backup";
}

// The member may have got its directory from an option, so it is recognised by its files. Returns
// the entry of that directory which is `file` or contains it, for each member above `file`.
std::vector<fs::path> entries_of_members_above(const std::string& file) {
  std::vector<fs::path> entries;
  std::error_code ignored;
  for (fs::path entry = fs::weakly_canonical(fs::absolute(file, ignored), ignored);
       entry.has_relative_path(); entry = entry.parent_path()) {
    if (fs::is_directory(entry.parent_path() / "log", ignored) &&
        fs::is_regular_file(entry.parent_path() / "identity", ignored))
      entries.push_back(entry);
  }
  return entries;
}

BadPath must_not_change(const fs::path& target, const fs::path& kept, std::string_view option) {
  return BadPath(fmt::format(
      "cannot write to `{}`, because `{}` must not change; choose another location with {}",
      one_line(target.string()), one_line(kept.string()), option));
}

}  // namespace

SurvivorBackup::Scratch::Scratch(const std::string& prefix) : path(prefix + "XXXXXX") {
  if (::mkdtemp(path.data()) != nullptr) return;
  throw BadPath(fmt::format("cannot create `{}`: {}; use a writable location", one_line(path),
                            error_name(errno_code())));
}

SurvivorBackup::Scratch::~Scratch() {
  std::error_code ignored;
  fs::remove_all(path, ignored);
}

SurvivorBackup::SurvivorBackup(const fs::path& directory, const std::string& scratch_prefix,
                               const Terms& terms, const Salvage& salvage)
    : scratch_(scratch_prefix), name_(one_line(directory.string())) {
  copy_stopped_member(directory, scratch_.path);
  Remains remains;
  const Result<std::string> data = salvage(scratch_.path, remains);
  if (!data) {
    throw BadPath(fmt::format("`{}`: {}", name_,
                              one_line(explain_salvage(data.error(), remains, directory, terms))));
  }
  file_ = fs::path(scratch_.path) / remains.path;
  is_outvoted_ = remains.is_outvoted;
  const auto capital = static_cast<char>(std::toupper(terms.changes.front()));
  report_ = fmt::format(
      "`{}` has {}, as of entry {} of term {}.\n"
      "{}{} that this member had not received are lost, even if they were acknowledged. Its last "
      "ones are included, even if they were not.\n"
      "If several members are left, use the one with the highest term, and then the highest "
      "entry.\n",
      name_, *data, remains.last.index, remains.last.term, capital, terms.changes.substr(1));
  if (remains.is_outvoted) {
    report_ +=
        "Warning: this member's data has differed from that of the majority. Use the directory of "
        "another member, if you can.\n";
  }
  if (remains.problem.empty()) return;
  report_ += fmt::format("The log is damaged, and all later {} are lost ({}).\n", terms.changes,
                         remains.problem);
}

void SurvivorBackup::require_not_outvoted() const {
  if (!is_outvoted_) return;
  throw BadPath(fmt::format(
      "the data of `{}` has differed from that of the majority; use the directory of another "
      "member, or a backup. To restore it anyway, write it to a file with `backup --directory`, "
      "and restore that file",
      name_));
}

void require_outside(const fs::path& target, const fs::path& directory, std::string_view option,
                     const Terms& terms) {
  std::error_code error;
  const fs::path outer = fs::canonical(directory, error);
  if (error) {
    throw BadPath(fmt::format("`{}`: {}; use {}", one_line(directory.string()), error_name(error),
                              terms.directory));
  }
  const fs::path inner = fs::weakly_canonical(fs::absolute(target), error);
  if (std::ranges::mismatch(outer, inner).in1 == outer.end())
    throw must_not_change(target, directory, option);
}

void require_outside_of_members(const std::string& file, std::string_view option) {
  const std::vector<fs::path> entries = entries_of_members_above(file);
  if (!entries.empty()) throw must_not_change(file, entries.front().parent_path(), option);
}

void require_no_file_of_members(const std::string& file, std::string_view option) {
  constexpr std::array<std::string_view, 8> names{"identity",
                                                  "identity.new",
                                                  "vote",
                                                  store::log_directory,
                                                  ServerFiles::log_end_path,
                                                  store::snapshots_folder,
                                                  ServerFiles::damaged_path,
                                                  store::moving_directory};
  for (const fs::path& entry : entries_of_members_above(file)) {
    if (std::ranges::count(names, entry.filename().string()) > 0)
      throw must_not_change(file, entry, option);
  }
}

bool is_content(const fs::directory_entry& entry) {
  return entry.path().filename() != "lost+found";
}

void remove_content(const fs::path& directory) {
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, ignored)) {
    if (is_content(entry)) fs::remove_all(entry.path(), ignored);
  }
}

Result<void> give_to_owner(const fs::path& directory) {
  const OpenDirectory open(::opendir(directory.c_str()));
  struct stat owner{};
  if (!open || ::fstat(::dirfd(open.get()), &owner) != 0) return failure(errno_code());
  if (owner.st_uid == ::geteuid() || ::geteuid() != 0) return {};
  for (fs::recursive_directory_iterator entry(directory), end; entry != end; ++entry) {
    if (entry.depth() == 0 && !is_content(*entry)) {
      entry.disable_recursion_pending();
    } else if (::lchown(entry->path().c_str(), owner.st_uid, owner.st_gid) != 0) {
      return failure(errno_code());
    }
  }
  if (::syncfs(::dirfd(open.get())) != 0) return failure(errno_code());
  return {};
}

}  // namespace piccolo::consensus
