#include "fs/credentials.hpp"

#include <linux/securebits.h>

#include <algorithm>
#include <utility>

namespace piccolo::posix {
namespace {

constexpr CapabilitySet capabilities_of_docker =
    capability_set(CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_FOWNER, CAP_FSETID, CAP_KILL, CAP_SETGID,
                   CAP_SETUID, CAP_SETPCAP, CAP_NET_BIND_SERVICE, CAP_NET_RAW, CAP_SYS_CHROOT,
                   CAP_MKNOD, CAP_AUDIT_WRITE, CAP_SETFCAP);
constexpr CapabilitySet capabilities_for_files =
    capability_set(CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_FOWNER, CAP_FSETID, CAP_MKNOD);

}  // namespace

Credentials Credentials::of_container(uid_t user_id, gid_t group_id,
                                      std::vector<gid_t> its_groups) {
  Credentials made;
  made.user = Ids::all(user_id);
  made.group = Ids::all(group_id);
  made.groups = std::move(its_groups);
  made.bounding = capabilities_of_docker;
  if (user_id == 0) made.effective = made.permitted = made.bounding;
  made.is_in_container = true;
  return made;
}

bool Credentials::is_in_group(gid_t id) const noexcept {
  return id == any_owner || id == group.files || std::ranges::binary_search(groups, id);
}

bool Credentials::may_signal(const Credentials& receiver) const noexcept {
  const auto is_own = [this](uid_t id) { return id == user.real || id == user.effective; };
  return is_own(receiver.user.real) || is_own(receiver.user.saved) || can(CAP_KILL);
}

// cap_emulate_setxuid()
void Credentials::change_user(const Ids& to, bool keeps_capabilities) noexcept {
  const Ids before = std::exchange(user, to);
  if ((secure_bits & SECBIT_NO_SETUID_FIXUP) != 0) return;
  if (before.has(0) && !to.has(0)) {
    if (!keeps_capabilities) permitted = effective = 0;
    ambient = 0;
  }
  if ((before.effective == 0) != (to.effective == 0)) effective = to.effective == 0 ? permitted : 0;
}

void Credentials::change_user_of_files(uid_t to) noexcept {
  const uid_t before = std::exchange(user.files, to);
  if ((secure_bits & SECBIT_NO_SETUID_FIXUP) != 0) return;
  if (before == 0 && to != 0) effective &= ~capabilities_for_files;
  if (before != 0 && to == 0) effective |= permitted & capabilities_for_files;
}

// cap_bprm_creds_from_file(), for a file without capabilities.
void Credentials::execute(const struct stat& program, bool allows_new_privileges) noexcept {
  constexpr mode_t sets_group = S_ISGID | S_IXGRP;
  if (allows_new_privileges) {
    if ((program.st_mode & S_ISUID) != 0 && program.st_uid != any_owner)
      user.effective = program.st_uid;
    if ((program.st_mode & sets_group) == sets_group && program.st_gid != any_owner)
      group.effective = program.st_gid;
  }
  const bool is_root =
      (secure_bits & SECBIT_NOROOT) == 0 && (user.real == 0 || user.effective == 0);
  const bool is_effective_root = is_root && user.effective == 0;
  is_secure_start = user.effective != user.real || group.effective != group.real;
  const CapabilitySet before = std::exchange(permitted, is_root ? bounding | inheritable : 0);
  if (!allows_new_privileges && (is_secure_start || (permitted & ~before) != 0)) {
    user.effective = user.real;
    group.effective = group.real;
    permitted &= before;
  }
  user.saved = user.files = user.effective;
  group.saved = group.files = group.effective;
  if (is_secure_start) ambient = 0;
  permitted |= ambient;
  effective = is_effective_root ? permitted : ambient;
}

}  // namespace piccolo::posix
