#include "files/descriptor_table.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "files/file_locks.hpp"
#include "piccolo/core/assert.hpp"

namespace piccolo::posix {

int DescriptorTable::lowest_free(int least) const noexcept {
  int descriptor = std::max(least, none_free_below_);
  while (is_open(descriptor)) ++descriptor;
  return descriptor;
}

bool DescriptorTable::is_full() const noexcept { return lowest_free(0) >= most; }

std::vector<int> DescriptorTable::all_open() const {
  std::vector<int> open;
  for (int each = 0; each < end(); ++each) {
    if (is_open(each)) open.push_back(each);
  }
  return open;
}

int DescriptorTable::add(FilePtr file, bool close_on_exec, int least) {
  const int descriptor = lowest_free(least);
  if (descriptor >= most) return -EMFILE;
  if (least <= none_free_below_) none_free_below_ = descriptor + 1;
  replace(descriptor, std::move(file), close_on_exec);
  return descriptor;
}

void DescriptorTable::replace(int descriptor, FilePtr file, bool close_on_exec) {
  PICCOLO_ASSERT(descriptor >= 0 && file != nullptr, "a descriptor needs a number and a file");
  const auto index = static_cast<std::size_t>(descriptor);
  if (index >= entries_.size()) entries_.resize(index + 1);
  const Entry old = std::exchange(entries_[index], {std::move(file), close_on_exec});
  if (old.file != nullptr) release(old.file);
}

bool DescriptorTable::close(int descriptor) noexcept {
  if (!is_open(descriptor)) return false;
  none_free_below_ = std::min(none_free_below_, descriptor);
  release(std::exchange(entries_[static_cast<std::size_t>(descriptor)], {}).file);
  return true;
}

void DescriptorTable::close_all() noexcept {
  record_locks.reset();
  for (int each = 0; each < end(); ++each) close(each);
  entries_.clear();
}

void DescriptorTable::close_for_exec() noexcept {
  for (int each = 0; each < end(); ++each) {
    if (close_on_exec(each)) close(each);
  }
}

void DescriptorTable::release(const FilePtr& file) noexcept {
  if (record_locks != nullptr && record_locks->has_locks() && (file->flags & O_PATH) == 0)
    record_locks->unlock(LockTarget::of(*file, LockKind::record));
}

}  // namespace piccolo::posix
