#include "files/folder.hpp"

#include <dirent.h>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <map>
#include <memory>

#include "files/host_file.hpp"

namespace piccolo::posix {
namespace {

// struct linux_dirent64 of getdents64(2), without the name.
struct EntryHeader {
  std::uint64_t number;
  std::int64_t next;
  std::uint16_t bytes;
  std::uint8_t type;
};
constexpr std::size_t entry_header_bytes = 19;

struct CloseFolder {
  void operator()(DIR* folder) const noexcept { static_cast<void>(::closedir(folder)); }
};

}  // namespace

FilePtr Folder::open(const Disk& disk, const std::string& path, int& error) {
  std::shared_ptr<Folder> made(new Folder(path));
  std::map<std::string, Name> names;
  const DiskEntryPtr entry = path == "/" ? nullptr : disk.find(path);
  const std::unique_ptr<DIR, CloseFolder> host(::opendir(path.c_str()));
  if (host == nullptr && (entry == nullptr || !entry->is_folder)) {
    error = errno;
    return nullptr;
  }
  if (host != nullptr) {
    static_cast<void>(::stat(path.c_str(), &made->status_));
    hide_access_time(made->status_);
    const std::string prefix = path == "/" ? path : path + "/";
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread uses this `host`
    while (const dirent* const each = ::readdir(host.get())) {
      if (!disk.old_files()->contains(prefix + each->d_name))
        names[each->d_name] = {each->d_name, each->d_ino, each->d_type};
    }
  }
  if (entry != nullptr) describe(*entry, made->status_);
  for (const auto& [name, child] : disk.list(path))
    names[name] = {name, child->number,
                   child->is_folder   ? std::uint8_t{DT_DIR}
                   : child->is_socket ? std::uint8_t{DT_SOCK}
                                      : std::uint8_t{DT_REG}};
  for (const char* const name : {".", ".."}) names.try_emplace(name, Name{name, 1, DT_DIR});
  for (auto& [name, each] : names) made->names_.push_back(std::move(each));
  return made;
}

FilePtr Folder::of_descriptors(const DescriptorTable& files) {
  std::shared_ptr<Folder> made(new Folder("/proc/self/fd"));
  made->status_.st_mode = S_IFDIR | 0500;
  for (const char* const name : {".", ".."}) made->names_.push_back({name, 1, DT_DIR});
  for (int descriptor = 0; descriptor < files.most; ++descriptor) {
    if (files.find(descriptor) != nullptr)
      made->names_.push_back({std::to_string(descriptor), 1, DT_LNK});
  }
  return made;
}

std::int64_t Folder::list(std::span<std::byte> into) {
  std::size_t used = 0;
  for (; next_ < names_.size(); ++next_) {
    const Name& name = names_[next_];
    const std::size_t bytes = (entry_header_bytes + name.text.size() + 1 + 7) / 8 * 8;
    if (used + bytes > into.size()) break;
    const EntryHeader header{name.number, static_cast<std::int64_t>(next_) + 1,
                             static_cast<std::uint16_t>(bytes), name.type};
    const auto at = into.subspan(used, bytes);
    std::ranges::fill(at, std::byte{0});
    std::memcpy(at.data(), &header, entry_header_bytes);
    std::memcpy(at.data() + entry_header_bytes, name.text.data(), name.text.size());
    used += bytes;
  }
  if (used == 0 && next_ < names_.size()) return -EINVAL;
  return static_cast<std::int64_t>(used);
}

std::int64_t Folder::seek(std::int64_t offset, int from) {
  if (from != SEEK_SET || offset < 0) return -EINVAL;
  next_ = std::min(static_cast<std::size_t>(offset), names_.size());
  return offset;
}

std::int64_t Folder::status(struct stat& into) const {
  into = status_;
  return 0;
}

}  // namespace piccolo::posix
