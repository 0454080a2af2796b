#include "fs/directory_file.hpp"

#include <dirent.h>
#include <sys/inotify.h>

#include <algorithm>
#include <cstring>
#include <string>

#include "fs/inotify.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

DirectoryEntry entry_for(std::string name, const Inode& inode) {
  struct stat status{};
  inode.status(status);
  return {std::move(name), status.st_ino, inode.type()};
}

// Both formats begin with the number, the next position and the length. The type follows them in
// the new one, and is the last byte in the old one.
constexpr std::size_t dirent_header_bytes = 18;

std::size_t dirent_bytes(const DirectoryEntry& entry) noexcept {
  return (dirent_header_bytes + entry.name.size() + 2 + 7) / 8 * 8;
}

void encode_dirent(const DirectoryEntry& entry, std::uint64_t next, bool is_old_format,
                   std::span<std::byte> into) noexcept {
  const auto length = static_cast<std::uint16_t>(into.size());
  std::ranges::fill(into, std::byte{0});
  std::memcpy(into.data(), &entry.number, sizeof entry.number);
  std::memcpy(&into[8], &next, sizeof next);
  std::memcpy(&into[16], &length, sizeof length);
  into[is_old_format ? into.size() - 1 : dirent_header_bytes] =
      static_cast<std::byte>(IFTODT(entry.type));
  std::memcpy(&into[dirent_header_bytes + (is_old_format ? 0 : 1)], entry.name.data(),
              entry.name.size());
}

}  // namespace

DirectoryFile::~DirectoryFile() { report_event(*dentry, IN_CLOSE_NOWRITE); }

std::vector<DirectoryEntry> DirectoryFile::read_entries(const Caller& caller) const {
  std::vector<DirectoryEntry> all = dentry->inode().list(caller);
  if (!dentry->mounts.empty()) {
    std::erase_if(all, [&](const auto& each) { return dentry->mounts.contains(each.name); });
    for (const auto& [name, root] : dentry->mounts) all.push_back(entry_for(name, *root));
    std::ranges::sort(all, {}, &DirectoryEntry::name);
  }
  const Dentry& parent = dentry->parent() == nullptr ? *dentry : *dentry->parent();
  all.insert(all.begin(), {entry_for(".", dentry->inode()), entry_for("..", parent.inode())});
  return all;
}

std::int64_t DirectoryFile::list(const Caller& caller, std::span<std::byte> into,
                                 bool is_old_format) {
  if (dentry->is_removed()) return -ENOENT;
  if (entries_.empty() || position_ == 0) entries_ = read_entries(caller);
  std::size_t used = 0;
  for (; position_ < entries_.size(); ++position_) {
    const std::size_t bytes = dirent_bytes(entries_[position_]);
    if (bytes > into.size() - used) break;
    encode_dirent(entries_[position_], position_ + 1, is_old_format, into.subspan(used, bytes));
    used += bytes;
  }
  if (used == 0 && position_ < entries_.size()) return -EINVAL;
  StoredInode* const stored = dentry->inode().stored();
  if (stored != nullptr && (flags & O_NOATIME) == 0) stored->note_access(caller.env);
  report_event(*dentry, IN_ACCESS);
  return static_cast<std::int64_t>(used);
}

std::int64_t DirectoryFile::seek(std::int64_t offset, int from) {
  if (from != SEEK_SET && from != SEEK_CUR && from != SEEK_END) return -EINVAL;
  const std::uint64_t base = from == SEEK_CUR ? position_ : from == SEEK_END ? INT64_MAX : 0;
  const auto position = static_cast<std::int64_t>(base + static_cast<std::uint64_t>(offset));
  if (position < 0) return -EINVAL;
  position_ = static_cast<std::uint64_t>(position);
  return position;
}

}  // namespace piccolo::posix
