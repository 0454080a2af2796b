#pragma once

// A message queue of mq_overview(7), and its descriptors.

#include <csignal>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "files/file.hpp"
#include "fs/credentials.hpp"

namespace piccolo::posix {

struct PosixQueue {
  struct Notification {
    int pid = 0;
    int signal = 0;  // 0: SIGEV_NONE
    sigval value{};
    const File* through = nullptr;  // its end ends the registration
  };

  bool is_full() const noexcept { return messages.size() >= most_messages; }

  mode_t mode = 0;
  std::size_t most_messages = 0;
  std::size_t message_size = 0;
  std::multimap<unsigned, std::vector<std::byte>, std::greater<>> messages;  // by priority
  std::optional<Notification> notification;
  WatchList receivers;  // that wait for a message
  WatchList changed;
};

class PosixQueueFile final : public File, private Watcher {
 public:
  PosixQueueFile(std::shared_ptr<PosixQueue> opened, int status_flags)
      : File(status_flags), queue(std::move(opened)) {
    queue->changed.add(*this);
  }
  ~PosixQueueFile() override {
    queue->changed.remove(*this);
    if (queue->notification && queue->notification->through == this) queue->notification.reset();
  }

  std::int64_t status(struct stat& into) const override {
    into = {};
    into.st_mode = S_IFREG | queue->mode;
    into.st_nlink = 1;
    into.st_uid = any_owner;
    into.st_gid = any_owner;
    into.st_blksize = 4096;
    return 0;
  }
  int ready() override {
    return (queue->messages.empty() ? 0 : POLLIN) | (queue->is_full() ? 0 : POLLOUT);
  }
  bool can_change_owner() const noexcept override { return true; }
  const char* anonymous_name() const noexcept override { return "[mqueue]"; }

  const std::shared_ptr<PosixQueue> queue;

 private:
  void changed() noexcept override { watchers.notify(ready()); }
};

}  // namespace piccolo::posix
