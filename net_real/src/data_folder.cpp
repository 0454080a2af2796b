#include "data_folder.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "piccolo/core/error.hpp"
#include "signals_blocked.hpp"
#include "socket_address.hpp"

namespace piccolo::real {
namespace {

// Reads of data that is not in the page cache, and writes and syncs of several files, wait for the
// disk at the same time.
constexpr std::size_t thread_count = 8;

[[noreturn]] void refuse(const std::string& path, std::error_code code, const char* what) {
  throw std::system_error(code, "directory `" + path + "`: " + what);
}

// Makes the directory's own name durable. It is needed at each start: whoever created the directory
// may not have done it.
void sync_name(const std::string& path, int folder) {
  const os::FileDescriptor parent(::openat(folder, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const int synced = parent.valid() ? ::fsync(parent.get()) : ::syncfs(folder);
  // The parent of a mount point can be on a read-only file system, which has nothing to sync.
  if (synced == 0 || errno == EINVAL || errno == EROFS) return;
  refuse(path, system_error(errno), "cannot sync its parent directory");
}

os::FileDescriptor open_folder(const std::string& path) {
  if (::mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST && errno != EROFS) {
    refuse(path, system_error(errno), "cannot create it");
  }
  os::FileDescriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.valid()) refuse(path, system_error(errno), "cannot open it");
  if (::faccessat(folder.get(), ".", W_OK | X_OK, AT_EACCESS) != 0)
    refuse(path, system_error(errno), "cannot write to it");
  // The lock ends with the process, however that ends.
  if (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK)
      refuse(path, make_error_code(Errc::folder_in_use), "another process is using it");
    refuse(path, system_error(errno), "cannot lock it");
  }
  sync_name(path, folder.get());
  return folder;
}

}  // namespace

DataFolder::DataFolder(const std::string& path)
    : folder_(open_folder(path)),
      // The object exists until the threads have started.
      threads_((static_cast<void>(SignalsBlocked()), thread_count)),
      names_(threads_.get_executor()) {}

std::shared_ptr<DataFolder::Inode> DataFolder::inode(const InodeId& id) {
  const std::scoped_lock lock(mutex_);
  if (inodes_.size() > 2 * inodes_in_use_) {
    std::erase_if(inodes_, [](const auto& each) { return each.second.expired(); });
    inodes_in_use_ = inodes_.size();
  }
  std::weak_ptr<Inode>& known = inodes_[id];
  std::shared_ptr<Inode> inode = known.lock();
  if (!inode) known = inode = std::make_shared<Inode>(Strand(threads_.get_executor()));
  return inode;
}

void DataFolder::stop() noexcept {
  threads_.stop();
  threads_.join();
}

}  // namespace piccolo::real
