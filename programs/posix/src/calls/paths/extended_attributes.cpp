// xattr(7). Files keep attributes in the namespace "user". Real files begin without any.

#include <linux/limits.h>

#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "calls/paths/lookup.hpp"
#include "calls/paths/path_calls.hpp"
#include "fs/attributes.hpp"
#include "fs/stored_inode.hpp"

namespace piccolo::posix {
namespace {

using Found = OrErrno<DentryPtr>;

constexpr std::string_view access_list = "system.posix_acl_access";

bool is_list_name(std::string_view name) noexcept {
  return name == access_list || name == "system.posix_acl_default";
}

// The name, if the program may use it with this access.
OrErrno<std::string> attribute_name(const Call& call, const Found& file, GuestString from,
                                    int access) {
  if (!file) return std::unexpected(file.error());
  OrErrno<std::string> name = call.string(from, XATTR_NAME_MAX + 1);
  if (name ? name->empty() : name.error() == -ENAMETOOLONG) return std::unexpected(-ERANGE);
  if (!name) return name;
  Inode& inode = (*file)->inode();
  if (access == W_OK && (*file)->is_read_only) return std::unexpected(-EROFS);
  const bool is_users = name->starts_with("user.");
  if (name->starts_with("trusted.") || name->starts_with("security.") ||
      (is_users && inode.type() != S_IFREG && !inode.is_directory())) {
    return std::unexpected(access == W_OK ? -EPERM : -ENODATA);
  }
  if (!name->starts_with("system.") && !permits(call.process.credentials(), inode, access))
    return std::unexpected(-EACCES);
  const bool is_known = is_users || (is_list_name(*name) && inode.type() != S_IFLNK);
  if (!is_known || inode.stored() == nullptr) return std::unexpected(-EOPNOTSUPP);
  if (*name == "user.") return std::unexpected(-EINVAL);
  return name;
}

// `cp -p` and others set a mode as an access control list of three entries.
SysResult set_control_list(const Call& call, const Dentry& file, std::string_view name,
                           std::string_view value) {
  struct Entry {
    std::uint16_t tag;
    std::uint16_t permissions;
    std::uint32_t id;
  };
  constexpr std::size_t header_bytes = 4;
  std::array<Entry, 3> entries{};
  if (value.size() <= header_bytes) return 0;  // removes a list, and there is none
  if (name != access_list || value.size() != header_bytes + sizeof entries)
    return call.refuse(EOPNOTSUPP, "access control lists");
  std::memcpy(entries.data(), &value[header_bytes], sizeof entries);
  constexpr std::array<std::uint16_t, 3> tags{0x01, 0x04, 0x20};  // owner, group, others
  mode_t mode = 0;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (entries[i].tag != tags[i] || entries[i].permissions > S_IRWXO) return -EINVAL;
    mode = mode << 3U | entries[i].permissions;
  }
  const mode_t before = file.inode().stored()->metadata.mode;
  return change_mode(caller_of(call), file, (before & ~mode_t{ACCESSPERMS}) | mode);
}

SysResult set_attribute(const Call& call, const Found& file, GuestString name,
                        GuestPtr<const char> from, std::size_t size, XattrFlags flags) {
  if (flags.unknown() != 0) return -EINVAL;
  const OrErrno<std::string> key = attribute_name(call, file, name, W_OK);
  if (!key) return key.error();
  if (size > XATTR_SIZE_MAX) return -E2BIG;
  std::string value(size, '\0');
  if (!call.process.read(std::as_writable_bytes(std::span(value)), from.address)) return -EFAULT;
  if (is_list_name(*key)) return set_control_list(call, **file, *key, value);
  const auto& all = (*file)->inode().stored()->metadata.extended;
  if (flags.has(XATTR_CREATE) && all.contains(*key)) return -EEXIST;
  if (flags.has(XATTR_REPLACE) && !all.contains(*key)) return -ENODATA;
  // ext4 keeps all of them in one block.
  constexpr std::size_t entry_bytes = 16;
  std::size_t bytes = entry_bytes + key->size() + size;
  for (const auto& [other, its_value] : all)
    bytes += other == *key ? 0 : entry_bytes + other.size() + its_value.size();
  if (bytes > HostDisk::page_bytes) return -ENOSPC;
  change_extended(call.process.env, **file, *key, std::move(value));
  return 0;
}

// Without a buffer, the program asks for the size.
SysResult give_attribute(const Call& call, std::string_view value, GuestPtr<char> to,
                         std::size_t size) {
  if (size > 0 && size < value.size()) return -ERANGE;
  if (size > 0 && !call.process.write(to.address, std::as_bytes(std::span(value)))) return -EFAULT;
  return static_cast<SysResult>(value.size());
}

SysResult get_attribute(const Call& call, const Found& file, GuestString name, GuestPtr<char> to,
                        std::size_t size) {
  const OrErrno<std::string> key = attribute_name(call, file, name, R_OK);
  if (!key) return key.error();
  const auto& all = (*file)->inode().stored()->metadata.extended;
  const auto found = all.find(*key);
  return found == all.end() ? -ENODATA : give_attribute(call, found->second, to, size);
}

SysResult list_attributes(const Call& call, const Found& file, GuestPtr<char> to,
                          std::size_t size) {
  if (!file) return file.error();
  std::string names;
  if (const StoredInode* const stored = (*file)->inode().stored()) {
    for (const auto& [name, value] : stored->metadata.extended) names.append(name) += '\0';
  }
  return give_attribute(call, names, to, size);
}

SysResult remove_attribute(const Call& call, const Found& file, GuestString name) {
  const OrErrno<std::string> key = attribute_name(call, file, name, W_OK);
  if (!key) return key.error();
  if (is_list_name(*key)) return 0;  // as on ext4, also if there is none
  if (!(*file)->inode().stored()->metadata.extended.contains(*key)) return -ENODATA;
  change_extended(call.process.env, **file, *key, std::nullopt);
  return 0;
}

Found target_at(const Call& call, GuestString path) {
  return find_path(call, in_working_directory, path);
}

Found link_at(const Call& call, GuestString path) {
  return find_path(call, in_working_directory, path, AT_SYMLINK_NOFOLLOW);
}

}  // namespace

SysResult sys_setxattr(const Call& call, GuestString path, GuestString name,
                       GuestPtr<const char> value, std::size_t size, XattrFlags flags) {
  return set_attribute(call, target_at(call, path), name, value, size, flags);
}

SysResult sys_lsetxattr(const Call& call, GuestString path, GuestString name,
                        GuestPtr<const char> value, std::size_t size, XattrFlags flags) {
  return set_attribute(call, link_at(call, path), name, value, size, flags);
}

SysResult sys_fsetxattr(const Call& call, Fd fd, GuestString name, GuestPtr<const char> value,
                        std::size_t size, XattrFlags flags) {
  return set_attribute(call, find_open_dentry(call, fd), name, value, size, flags);
}

SysResult sys_getxattr(const Call& call, GuestString path, GuestString name, GuestPtr<char> value,
                       std::size_t size) {
  return get_attribute(call, target_at(call, path), name, value, size);
}

SysResult sys_lgetxattr(const Call& call, GuestString path, GuestString name, GuestPtr<char> value,
                        std::size_t size) {
  return get_attribute(call, link_at(call, path), name, value, size);
}

SysResult sys_fgetxattr(const Call& call, Fd fd, GuestString name, GuestPtr<char> value,
                        std::size_t size) {
  return get_attribute(call, find_open_dentry(call, fd), name, value, size);
}

SysResult sys_listxattr(const Call& call, GuestString path, GuestPtr<char> names,
                        std::size_t size) {
  return list_attributes(call, target_at(call, path), names, size);
}

SysResult sys_llistxattr(const Call& call, GuestString path, GuestPtr<char> names,
                         std::size_t size) {
  return list_attributes(call, link_at(call, path), names, size);
}

SysResult sys_flistxattr(const Call& call, Fd fd, GuestPtr<char> names, std::size_t size) {
  return list_attributes(call, find_open_dentry(call, fd), names, size);
}

SysResult sys_removexattr(const Call& call, GuestString path, GuestString name) {
  return remove_attribute(call, target_at(call, path), name);
}

SysResult sys_lremovexattr(const Call& call, GuestString path, GuestString name) {
  return remove_attribute(call, link_at(call, path), name);
}

SysResult sys_fremovexattr(const Call& call, Fd fd, GuestString name) {
  return remove_attribute(call, find_open_dentry(call, fd), name);
}

}  // namespace piccolo::posix
