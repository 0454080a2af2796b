#pragma once

// The folder in which the programs of a world keep their files, and the threads that work on it.
// The world's loops share it; no other process can use it at the same time.

#include <sys/types.h>

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "boost_asio.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::real {

class DataFolder {
 public:
  using Strand = boost::asio::strand<boost::asio::thread_pool::executor_type>;

  // What all handles of one file share. Each file has its own strand, so that a large write to one
  // does not hold up the others.
  struct Inode {
    explicit Inode(Strand strand) noexcept : changes(std::move(strand)) {}

    // All changes of the content go through it, so a canceled one cannot overtake a later one.
    Strand changes;
    // The canceled changes that have not ended. While there are any, reads and syncs go through the
    // strand too, so a program never sees one take effect after its cancellation.
    std::atomic<unsigned> canceled = 0;
  };
  using InodeId = std::pair<dev_t, ino_t>;

  // Creates the folder if only its last part is missing. Throws std::system_error with a message
  // for people.
  explicit DataFolder(const std::string& path);
  ~DataFolder() { stop(); }
  DataFolder(const DataFolder&) = delete;
  DataFolder& operator=(const DataFolder&) = delete;

  int fd() const noexcept { return folder_.get(); }
  boost::asio::thread_pool& threads() noexcept { return threads_; }
  // All changes of names go through this strand, so that a canceled one cannot overtake a later
  // one.
  Strand& names() noexcept { return names_; }
  std::shared_ptr<Inode> inode(const InodeId& id);  // thread-safe
  // Before the loops are destroyed: waits for the system calls that have begun, and drops the
  // others.
  void stop() noexcept;

 private:
  os::FileDescriptor folder_;
  boost::asio::thread_pool threads_;
  Strand names_;
  std::mutex mutex_;
  std::map<InodeId, std::weak_ptr<Inode>> inodes_;  // guarded by mutex_
  std::size_t inodes_in_use_ = 0;                   // when `inodes_` was last cleaned up
};

}  // namespace piccolo::real
