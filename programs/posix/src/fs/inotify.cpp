#include "fs/inotify.hpp"

#include <sys/inotify.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>
#include <vector>

namespace piccolo::posix {
namespace {

constexpr std::size_t most_events = 16'384;  // fs.inotify.max_queued_events

std::string encode_event(int watch, std::uint32_t mask, std::uint32_t cookie,
                         std::string_view name) {
  constexpr std::size_t unit = sizeof(inotify_event);
  const std::size_t padded = name.empty() ? 0 : (name.size() / unit + 1) * unit;
  const std::array header{static_cast<std::uint32_t>(watch), mask, cookie,
                          static_cast<std::uint32_t>(padded)};
  std::string event(unit + padded, '\0');
  std::memcpy(event.data(), header.data(), unit);
  name.copy(event.data() + unit, name.size());
  return event;
}

// `is_unlinked`: it concerns an open file whose name was removed.
void deliver(Inode& inode, std::uint32_t events, std::uint32_t cookie, std::string_view name,
             bool is_unlinked) {
  if (inode.watches.empty()) return;
  for (const InodeWatch* const each : std::vector(inode.watches)) {
    if ((each->mask & events & IN_ALL_EVENTS) == 0) continue;
    if (is_unlinked && (each->mask & IN_EXCL_UNLINK) != 0) continue;
    each->file.add_event(each->number, events, cookie, name);
    if ((each->mask & IN_ONESHOT) != 0) each->file.remove_watch(each->number);
  }
}

std::uint32_t with_type(const Inode& inode, std::uint32_t events) noexcept {
  return inode.is_directory() ? events | IN_ISDIR : events;
}

}  // namespace

InodeWatch::InodeWatch(InotifyFile& of_file, int with_number, InodePtr on_inode)
    : file(of_file), number(with_number), inode(std::move(on_inode)) {
  inode->watches.push_back(this);
}

InodeWatch::~InodeWatch() { std::erase(inode->watches, this); }

InotifyFile::InotifyFile(int status_flags) noexcept : AnonymousFile(status_flags) {
  flags &= ~O_ACCMODE;
}

std::int64_t InotifyFile::add_watch(const InodePtr& inode, std::uint32_t mask) {
  const auto known = std::ranges::find_if(
      inode->watches, [this](const InodeWatch* each) { return &each->file == this; });
  InodeWatch* watch = known == inode->watches.end() ? nullptr : *known;
  if (watch != nullptr && (mask & IN_MASK_CREATE) != 0) return -EEXIST;
  if (watch == nullptr) {
    ++last_watch_;
    watch = &watches_.try_emplace(last_watch_, *this, last_watch_, inode).first->second;
  }
  watch->mask = (mask & IN_MASK_ADD) != 0 ? watch->mask | mask : mask;
  return watch->number;
}

std::int64_t InotifyFile::remove_watch(int number) {
  if (watches_.erase(number) == 0) return -EINVAL;
  add_event(number, IN_IGNORED, 0, {});
  return 0;
}

void InotifyFile::add_event(int watch, std::uint32_t mask, std::uint32_t cookie,
                            std::string_view name) {
  std::string event = events_.size() < most_events ? encode_event(watch, mask, cookie, name)
                                                   : encode_event(-1, IN_Q_OVERFLOW, 0, {});
  if (!events_.empty() && events_.back() == event) return;
  events_.push_back(std::move(event));
  watchers.notify(POLLIN);
}

std::int64_t InotifyFile::read(std::span<std::byte> into) {
  if (events_.empty()) return -EAGAIN;
  std::size_t used = 0;
  while (!events_.empty() && events_.front().size() <= into.size() - used) {
    std::memcpy(into.data() + used, events_.front().data(), events_.front().size());
    used += events_.front().size();
    events_.pop_front();
  }
  return used == 0 ? -EINVAL : static_cast<std::int64_t>(used);
}

std::int64_t InotifyFile::unread_bytes() {
  std::size_t bytes = 0;
  for (const std::string& each : events_) bytes += each.size();
  return static_cast<std::int64_t>(bytes);
}

void report_event(const Dentry& file, std::uint32_t events) {
  events = with_type(file.inode(), events);
  if (file.parent() != nullptr)
    deliver(file.parent()->inode(), events, 0, file.name(), file.is_removed());
  deliver(file.inode(), events, 0, {}, file.is_removed());
}

void report_to_inode(Inode& inode, std::uint32_t events) { deliver(inode, events, 0, {}, false); }

void report_in_directory(const Dentry& file, std::uint32_t events, std::uint32_t cookie) {
  deliver(file.parent()->inode(), with_type(file.inode(), events), cookie, file.name(), false);
}

void report_name(Inode& directory, std::string_view name, std::uint32_t events) {
  deliver(directory, events, 0, name, false);
}

void report_deletion(Inode& inode) {
  report_to_inode(inode, IN_DELETE_SELF);
  while (!inode.watches.empty()) {
    const InodeWatch& first = *inode.watches.front();
    first.file.remove_watch(first.number);
  }
}

}  // namespace piccolo::posix
