#pragma once

// The folder in which the programs of a world keep their files, and the threads that work on it.
// The world's loops share it; no other process can use it at the same time.

#include <string>

#include "boost_asio.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::real {

class DataFolder {
 public:
  using Strand = boost::asio::strand<boost::asio::thread_pool::executor_type>;

  // Creates the folder if only its last part is missing. Throws std::system_error with a message
  // for people.
  explicit DataFolder(const std::string& path);
  ~DataFolder() { stop(); }
  DataFolder(const DataFolder&) = delete;
  DataFolder& operator=(const DataFolder&) = delete;

  int fd() const noexcept { return folder_.get(); }
  boost::asio::thread_pool& threads() noexcept { return threads_; }
  // All changes of names and contents go through this strand, so that a canceled one cannot
  // overtake a later one, not even through another handle of the same file.
  Strand& changes() noexcept { return changes_; }
  // Before the loops are destroyed: waits for the system calls that have begun, and drops the
  // others.
  void stop() noexcept;

 private:
  os::FileDescriptor folder_;
  boost::asio::thread_pool threads_;
  Strand changes_;
};

}  // namespace piccolo::real
