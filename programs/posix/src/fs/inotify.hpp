#pragma once

// inotify(7). Events are the IN_ constants; these functions add IN_ISDIR where they know it.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "files/anonymous_file.hpp"
#include "fs/dentry.hpp"

namespace piccolo::posix {

class InotifyFile;

class InodeWatch {
 public:
  InodeWatch(InotifyFile& of_file, int with_number, InodePtr on_inode);
  ~InodeWatch();
  InodeWatch(const InodeWatch&) = delete;
  InodeWatch& operator=(const InodeWatch&) = delete;

  InotifyFile& file;
  const int number;
  const InodePtr inode;
  std::uint32_t mask = 0;
};

class InotifyFile final : public AnonymousFile {
 public:
  explicit InotifyFile(int status_flags) noexcept;

  // The number of the watch, or a negative error number.
  std::int64_t add_watch(const InodePtr& inode, std::uint32_t mask);
  std::int64_t remove_watch(int number);
  void add_event(int watch, std::uint32_t mask, std::uint32_t cookie, std::string_view name);

  std::int64_t read(std::span<std::byte> into) override;
  std::int64_t unread_bytes() override;
  int ready() override { return events_.empty() ? 0 : POLLIN | POLLRDNORM; }
  const char* anonymous_name() const noexcept override { return "inotify"; }

 private:
  std::deque<std::string> events_;  // as `read` gives them
  std::map<int, InodeWatch> watches_;
  int last_watch_ = 0;
};

// To the watches of the file and of its directory.
void report_event(const Dentry& file, std::uint32_t events);
// To only one of the two.
void report_to_inode(Inode& inode, std::uint32_t events);
void report_in_directory(const Dentry& file, std::uint32_t events, std::uint32_t cookie = 0);
void report_name(Inode& directory, std::string_view name, std::uint32_t events);
// It has no name and is no longer in use. Ends its watches.
void report_deletion(Inode& inode);

}  // namespace piccolo::posix
