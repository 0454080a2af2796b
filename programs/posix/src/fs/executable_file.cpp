#include "fs/executable_file.hpp"

#include <unistd.h>

#include <utility>

#include "fs/mapped_pages.hpp"
#include "fs/resolve.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {

OrErrno<ExecutableFile> open_executable(const Credentials& user, const DentryPtr& file) {
  StoredInode* const inode = file->inode().stored();
  if (file->inode().type() == S_IFLNK) return std::unexpected(-ELOOP);
  if (inode == nullptr || inode->type() != S_IFREG || !permits(user, *inode, X_OK))
    return std::unexpected(-EACCES);
  // Linux does not count the descriptor that memfd_create(2) has returned.
  if (inode->writers > 0 && inode->store->device != memfd_device) return std::unexpected(-ETXTBSY);
  OrErrno<std::shared_ptr<FilePages>> content =
      map_stored_file(file, std::make_shared<std::uint32_t>(inode->failed_syncs), false);
  if (!content) return std::unexpected(content.error());
  ++inode->executors;
  std::shared_ptr<void> denies_writes(inode, [file](StoredInode* kept) { --kept->executors; });
  return ExecutableFile{file, std::move(*content), inode->cache.is_original(),
                        std::move(denies_writes)};
}

}  // namespace piccolo::posix
