#include "files/descriptor_table.hpp"

#include <cerrno>
#include <utility>

namespace piccolo::posix {

int DescriptorTable::lowest_free(int least) const noexcept {
  while (is_open(least)) ++least;
  return least;
}

bool DescriptorTable::is_full() const noexcept { return lowest_free(0) >= most; }

std::vector<int> DescriptorTable::all_open() const {
  std::vector<int> open;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (entries_[i].file != nullptr) open.push_back(static_cast<int>(i));
  }
  return open;
}

int DescriptorTable::add(FilePtr file, bool close_on_exec, int least) {
  const int descriptor = lowest_free(least);
  if (descriptor >= most) return -EMFILE;
  replace(descriptor, std::move(file), close_on_exec);
  return descriptor;
}

void DescriptorTable::replace(int descriptor, FilePtr file, bool close_on_exec) {
  const auto index = static_cast<std::size_t>(descriptor);
  if (index >= entries_.size()) entries_.resize(index + 1);
  entries_[index] = {std::move(file), close_on_exec};
}

bool DescriptorTable::close(int descriptor) noexcept {
  if (!is_open(descriptor)) return false;
  entries_[static_cast<std::size_t>(descriptor)] = {};
  return true;
}

void DescriptorTable::close_for_exec() noexcept {
  for (Entry& each : entries_) {
    if (each.close_on_exec) each = {};
  }
}

}  // namespace piccolo::posix
