#include "fs/dentry.hpp"

#include <fmt/format.h>

#include <utility>

#include "files/reopen.hpp"
#include "fs/inotify.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

// Of a pipe, a socket or another file without a name. It does not keep the file open.
class NamelessInode final : public Inode {
 public:
  NamelessInode(const FilePtr& file, const struct stat& its_status)
      : Inode(its_status.st_mode), file_(file), status_(its_status) {}

  void status(struct stat& into) const override { into = status_; }
  OrErrno<FilePtr> open(const Caller& /*caller*/, int flags) override {
    const FilePtr file = file_.lock();
    if (file == nullptr) return std::unexpected(-ENXIO);
    return reopen(file, flags);
  }
  std::int64_t set_mode(mode_t mode) override {
    if (type() == 0) return -EOPNOTSUPP;
    if (const FilePtr file = file_.lock()) changes_of(*file).mode = mode;
    return 0;
  }
  std::int64_t set_times(const StatusTimes& times) override {
    if (type() == 0) return -EOPNOTSUPP;
    if (const FilePtr file = file_.lock()) changes_of(*file).times = times;
    return 0;
  }

 private:
  static ChangedStatus& changes_of(File& file) {
    if (file.changed_status == nullptr) file.changed_status = std::make_shared<ChangedStatus>();
    return *file.changed_status;
  }

  std::weak_ptr<File> file_;
  struct stat status_;
};

}  // namespace

Dentry::Dentry(DentryPtr parent, std::string name, InodePtr inode)
    : parent_(std::move(parent)), name_(std::move(name)), inode_(std::move(inode)) {
  inode_->dentries_.push_back(this);
  if (parent_ == nullptr) return;
  mount_number = parent_->mount_number;
  is_read_only = parent_->is_read_only;
}

Dentry::~Dentry() {
  std::erase(inode_->dentries_, this);
  if (inode_->watches.empty() || !inode_->dentries_.empty()) return;
  const StoredInode* const stored = inode_->stored();
  if (stored != nullptr && stored->node->names == 0) report_deletion(*inode_);
}

DentryPtr Dentry::of(const DentryPtr& parent, std::string_view name, InodePtr inode) {
  for (const Dentry* const each : inode->dentries_) {
    if (each->parent_ == parent && each->name_ == name && !each->is_removed_)
      return each->self_.lock();
  }
  auto made = std::make_shared<Dentry>(parent, std::string(name), std::move(inode));
  made->self_ = made;
  return made;
}

std::string Dentry::path() const {
  if (parent_ == nullptr) return name_;
  return (parent_->parent_ == nullptr ? "" : parent_->path()) + "/" + name_;
}

std::string Dentry::link_text() const { return is_removed_ ? path() + " (deleted)" : path(); }

bool Dentry::is_within(const Dentry& other) const noexcept {
  for (const Dentry* at = this; at != nullptr; at = at->parent_.get()) {
    if (at == &other) return true;
  }
  return false;
}

void Dentry::move_to(DentryPtr parent, std::string name) noexcept {
  parent_ = std::move(parent);
  name_ = std::move(name);
}

DentryPtr dentry_of(const FilePtr& file) {
  if (file->dentry != nullptr) return file->dentry;
  struct stat status{};
  status_of(*file, status);
  std::string name = fmt::format("anon_inode:{}", file->anonymous_name());
  if (S_ISFIFO(status.st_mode)) name = fmt::format("pipe:[{}]", status.st_ino);
  if (S_ISSOCK(status.st_mode)) name = fmt::format("socket:[{}]", status.st_ino);
  return std::make_shared<Dentry>(nullptr, std::move(name),
                                  std::make_shared<NamelessInode>(file, status));
}

std::int64_t status_of(const File& file, struct stat& into) {
  if (file.dentry != nullptr) {
    file.dentry->inode().status(into);
    return 0;
  }
  const std::int64_t result = file.status(into);
  if (file.changed_status != nullptr) file.changed_status->apply_to(into);
  return result;
}

}  // namespace piccolo::posix
