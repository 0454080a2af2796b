#include "piccolo/os/shared_pages.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>

#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

// Never destroyed, because objects of other `thread_local` variables may end later.
std::vector<SharedPages*>& all_shared_pages() {
  thread_local union Storage {
    Storage() : all() {}
    ~Storage() {}  // NOLINT(modernize-use-equals-default): a defaulted one would be deleted
    std::vector<SharedPages*> all;
  } storage;
  return storage.all;
}

thread_local const SavedPages* latest_saved_pages = nullptr;

// Repeats `pread` or `pwrite` until all bytes are transferred.
template <class Transfer, class Byte>
void transfer_all(Transfer transfer, int file, Byte* bytes, std::size_t size, std::uint64_t at) {
  for (std::size_t done = 0; done < size;) {
    const ssize_t now = transfer(file, bytes + done, size - done, static_cast<off_t>(at + done));
    if (now <= 0) throw_errno("cannot copy shared memory");
    done += static_cast<std::size_t>(now);
  }
}

void punch_hole(int file, std::uint64_t begin, std::uint64_t end) {
  if (begin < end && ::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                 static_cast<off_t>(begin), static_cast<off_t>(end - begin)) != 0)
    throw_errno("cannot restore shared memory");
}

}  // namespace

SharedPages::SharedPages() { all_shared_pages().push_back(this); }

SharedPages::SharedPages(const char* name) : SharedPages() {
  file_ = FileDescriptor(::memfd_create(name, MFD_CLOEXEC));
}

SharedPages::~SharedPages() {
  std::vector<SharedPages*>& all = all_shared_pages();
  std::erase(all, this);
  if (all.empty()) all = std::vector<SharedPages*>();  // frees its memory
}

std::uint64_t SharedPages::size() const noexcept {
  struct stat status{};
  return ::fstat(file_.get(), &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

bool SharedPages::resize(std::uint64_t bytes) const noexcept {
  for (const SavedPages* saved = latest_saved_pages; saved != nullptr && is_mapped_privately_;
       saved = saved->earlier_) {
    const auto file = std::ranges::find(saved->files_, this, &SavedPages::File::pages);
    if (file != saved->files_.end() && bytes < file->size) *saved->has_lost_pages_ = true;
  }
  return ::ftruncate(file_.get(), static_cast<off_t>(bytes)) == 0;
}

std::size_t SharedPages::count() noexcept { return all_shared_pages().size(); }

void SharedPages::note_private_mapping(int descriptor) noexcept {
  for (SharedPages* const each : all_shared_pages())
    each->is_mapped_privately_ |= each->descriptor() == descriptor;
}

bool SavedPages::are_inherited() noexcept { return latest_saved_pages != nullptr; }

// As for lack of memory.
void SavedPages::give_up() noexcept {
  static_cast<void>(std::raise(SIGKILL));
  std::abort();
}

bool SavedPages::can_save() noexcept {
  return std::ranges::all_of(all_shared_pages(), &SharedPages::valid);
}

std::uint64_t SavedPages::bytes() noexcept {
  std::uint64_t blocks = 0;
  for (const SharedPages* const each : all_shared_pages()) {
    struct stat status{};
    if (::fstat(each->descriptor(), &status) == 0)
      blocks += static_cast<std::uint64_t>(status.st_blocks);
  }
  return blocks * S_BLKSIZE;
}

SavedPages::SavedPages() : earlier_(latest_saved_pages) {
  for (const SharedPages* const pages : all_shared_pages()) {
    File& file = files_.emplace_back(File{pages, pages->size()});
    const int from = pages->descriptor();
    for (off_t at = ::lseek(from, 0, SEEK_DATA); at >= 0; at = ::lseek(from, at, SEEK_DATA)) {
      const off_t hole = ::lseek(from, at, SEEK_HOLE);
      if (hole < at) throw_errno("cannot save shared memory");
      auto& [offset, bytes] = file.data.emplace_back(
          static_cast<std::uint64_t>(at), std::string(static_cast<std::size_t>(hole - at), '\0'));
      transfer_all(&::pread, from, bytes.data(), bytes.size(), offset);
      at = hole;
    }
  }
  latest_saved_pages = this;
}

SavedPages::~SavedPages() { latest_saved_pages = earlier_; }

bool SavedPages::restore() const {
  constexpr std::uint64_t past_last_page = std::uint64_t{1} << 21U;
  for (const File& file : files_) {
    const int to = file.pages->descriptor();
    if (::ftruncate(to, static_cast<off_t>(file.size)) != 0)
      throw_errno("cannot restore shared memory");
    std::uint64_t end = 0;
    for (const auto& [offset, bytes] : file.data) {
      punch_hole(to, end, offset);
      transfer_all(&::pwrite, to, bytes.data(), bytes.size(), offset);
      end = offset + bytes.size();
    }
    punch_hole(to, end, file.size + past_last_page);
  }
  return !*has_lost_pages_;
}

}  // namespace piccolo::os
