#include "fs/mapped_pages.hpp"

#include <fcntl.h>

#include <string>
#include <utility>

#include "fs/regular_file.hpp"
#include "fs/stored_inode.hpp"
#include "fs/sync.hpp"

namespace piccolo::posix {
namespace {

class MappedPages final : public FilePages {
 public:
  MappedPages(DentryPtr file, KnownFailures known, int descriptor, bool may_store)
      : file_(std::move(file)),
        inode_(*file_->inode().stored()),
        known_(std::move(known)),
        may_store_(may_store) {
    host_descriptor = descriptor;
    host_path = inode_.cache.is_original() ? inode_.cache.original_file()
                                           : "/proc/self/fd/" + std::to_string(descriptor);
    path = file_->link_text();
    device = inode_.store->device;
    number = inode_.node->number;
  }
  ~MappedPages() override {
    if (stores_) inode_.cache.end_stores();
  }

  std::int64_t allow_stores() override {
    if (!may_store_) return -EACCES;
    if (!std::exchange(stores_, true)) inode_.cache.begin_stores();
    return 0;
  }
  Task<std::int64_t> sync(Env& env, std::uint64_t offset, std::uint64_t size) override {
    return sync_extent(env, file_, known_, {offset, offset + size}, false);
  }
  Task<std::int64_t> punch_hole(Env& env, std::uint64_t offset, std::uint64_t size) override {
    return allocate_file(env, file_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                         {offset, offset + size});
  }

 private:
  const DentryPtr file_;
  StoredInode& inode_;
  const KnownFailures known_;
  const bool may_store_;
  bool stores_ = false;
};

}  // namespace

OrErrno<std::shared_ptr<FilePages>> map_stored_file(const DentryPtr& file, KnownFailures known,
                                                    bool may_store) {
  const std::int64_t descriptor = file->inode().stored()->cache.host_descriptor();
  if (descriptor < 0) return std::unexpected(descriptor);
  return std::make_shared<MappedPages>(file, std::move(known), static_cast<int>(descriptor),
                                       may_store);
}

}  // namespace piccolo::posix
