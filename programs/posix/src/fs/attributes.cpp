#include "fs/attributes.hpp"

#include <sys/inotify.h>
#include <unistd.h>

#include <functional>
#include <tuple>
#include <utility>

#include "fs/context.hpp"
#include "fs/inotify.hpp"
#include "fs/resolve.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

void note_change(Env& env, const Dentry& file, std::function<void(Metadata&)> undo,
                 std::uint32_t events = IN_ATTRIB) {
  StoredInode& inode = *file.inode().stored();
  inode.metadata.changed = file_time(env);
  inode.disk().change_attributes(env, inode.node, disk_path(file),
                                 [undo = std::move(undo)](DiskNode& node) {
                                   undo(*static_cast<Metadata*>(node.state.get()));
                                 });
  report_event(file, events);
}

}  // namespace

std::int64_t change_mode(const Caller& caller, const Dentry& file, mode_t mode) {
  Inode& inode = file.inode();
  mode &= ALLPERMS;
  if (inode.type() == S_IFLNK) return -EOPNOTSUPP;
  if (inode.stored() == nullptr) return inode.set_mode(mode);
  if (file.is_read_only) return -EROFS;
  const Credentials& who = caller.context.credentials;
  Metadata& metadata = inode.stored()->metadata;
  if (!who.acts_as_owner(metadata.user)) return -EPERM;
  if (!who.is_in_group(metadata.group) && !who.can(CAP_FSETID)) mode &= ~mode_t{S_ISGID};
  const mode_t before = std::exchange(metadata.mode, inode.type() | mode);
  note_change(caller.env, file, [before](Metadata& of) { of.mode = before; });
  return 0;
}

std::int64_t change_owner(const Caller& caller, const Dentry& file, uid_t user, gid_t group) {
  Inode& inode = file.inode();
  const Credentials& who = caller.context.credentials;
  struct stat now = stored_status(inode);
  who.show_owner(now);
  const bool is_own = who.is_owner(now.st_uid);
  if (file.is_read_only) return -EROFS;
  if (!who.can(CAP_CHOWN)) {
    if (user != unchanged_id && (!is_own || user != now.st_uid)) return -EPERM;
    if (group != unchanged_id && (!is_own || (group != now.st_gid && !who.is_in_group(group))))
      return -EPERM;
    if (!is_own) return 0;
  }
  if (inode.stored() == nullptr) return 0;
  Metadata& metadata = inode.stored()->metadata;
  auto undo = [before = std::tuple(metadata.mode, metadata.user, metadata.group)](Metadata& of) {
    std::tie(of.mode, of.user, of.group) = before;
  };
  if (!inode.is_directory()) metadata.mode = without_privileges(metadata.mode);
  if (who.is_in_container && user != unchanged_id) metadata.user = user;
  if (who.is_in_container && group != unchanged_id) metadata.group = group;
  note_change(caller.env, file, undo);
  return 0;
}

std::int64_t change_times(const Caller& caller, const Dentry& file,
                          const std::array<timespec, 2>& times) {
  Inode& inode = file.inode();
  const auto [access, modification] = times;
  const Credentials& who = caller.context.credentials;
  if (file.is_read_only) return -EROFS;
  if (!who.acts_as_owner(stored_status(inode).st_uid)) {
    if (access.tv_nsec != UTIME_NOW || modification.tv_nsec != UTIME_NOW) return -EPERM;
    if (!permits(who, inode, W_OK)) return -EACCES;
  }
  const timespec now = file_time(caller.env);
  const auto set = [now](timespec& time, const timespec& wanted) {
    if (wanted.tv_nsec != UTIME_OMIT) time = wanted.tv_nsec == UTIME_NOW ? now : wanted;
  };
  if (inode.stored() == nullptr) {
    struct stat status{};
    inode.status(status);
    set(status.st_atim, access);
    set(status.st_mtim, modification);
    return inode.set_times({status.st_atim, status.st_mtim, now});
  }
  inode.stored()->cache.collect_stores();
  Metadata& metadata = inode.stored()->metadata;
  auto undo = [accessed = metadata.accessed, modified = metadata.modified,
               was_set = metadata.is_modified_set](Metadata& of) {
    of.accessed = accessed;
    of.modified = modified;
    of.is_modified_set = was_set;
  };
  set(metadata.accessed, access);
  set(metadata.modified, modification);
  if (modification.tv_nsec != UTIME_OMIT)
    metadata.is_modified_set = modification.tv_nsec != UTIME_NOW;
  std::uint32_t events = IN_ATTRIB;
  if (access.tv_nsec == UTIME_OMIT) events = IN_MODIFY;
  if (modification.tv_nsec == UTIME_OMIT) events = IN_ACCESS;
  note_change(caller.env, file, undo, events);
  return 0;
}

void change_extended(Env& env, const Dentry& file, const std::string& name,
                     std::optional<std::string> value) {
  auto& extended = file.inode().stored()->metadata.extended;
  auto undo = [before = extended](Metadata& of) { of.extended = before; };
  if (value) {
    extended[name] = std::move(*value);
  } else {
    extended.erase(name);
  }
  note_change(env, file, std::move(undo));
}

}  // namespace piccolo::posix
