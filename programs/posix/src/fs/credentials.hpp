#pragma once

// Who a process is, and what it may do: see credentials(7) and capabilities(7). Unlike on Linux,
// all threads of a process have the same.

#include <linux/capability.h>
#include <sys/stat.h>
#include <sys/types.h>

#include <cstdint>
#include <vector>

namespace piccolo::posix {

// The user and the group of all programs outside of containers.
inline constexpr std::uint32_t default_user = 1000;
// As the user or group of a file: whoever uses it. Programs see their own id instead.
inline constexpr std::uint32_t any_owner = UINT32_MAX;
// As an argument: keeps an id.
inline constexpr std::uint32_t unchanged_id = UINT32_MAX;

// Of a user, or of a group.
struct Ids {
  static constexpr Ids all(std::uint32_t id) noexcept { return {id, id, id, id}; }
  // Whether a process can switch to it without a capability.
  bool has(std::uint32_t id) const noexcept { return id == real || id == effective || id == saved; }
  bool operator==(const Ids&) const = default;

  std::uint32_t real = 0;
  std::uint32_t effective = 0;
  std::uint32_t saved = 0;
  std::uint32_t files = 0;  // see setfsuid(2)
};

using CapabilitySet = std::uint64_t;

inline constexpr std::uint64_t last_capability = CAP_CHECKPOINT_RESTORE;
inline constexpr CapabilitySet all_capabilities = (CapabilitySet{2} << last_capability) - 1;

template <class... Capabilities>
constexpr CapabilitySet capability_set(Capabilities... capabilities) noexcept {
  return ((CapabilitySet{1} << capabilities) | ...);
}

struct Credentials {
  // As Docker starts a program. Only root has capabilities.
  static Credentials of_container(uid_t user_id, gid_t group_id, std::vector<gid_t> its_groups);

  bool can(int capability) const noexcept { return (effective & capability_set(capability)) != 0; }
  bool is_owner(uid_t owner) const noexcept { return owner == any_owner || owner == user.files; }
  bool acts_as_owner(uid_t owner) const noexcept { return is_owner(owner) || can(CAP_FOWNER); }
  bool is_in_group(gid_t id) const noexcept;
  // Whether the bits of the mode that apply to it have R_OK, W_OK and X_OK, as far as wanted.
  bool mode_permits(const struct stat& file, int access) const noexcept {
    const unsigned shift = is_owner(file.st_uid) ? 6 : is_in_group(file.st_gid) ? 3 : 0;
    return (static_cast<mode_t>(access) & ~(file.st_mode >> shift)) == 0;
  }
  bool may_signal(const Credentials& receiver) const noexcept;
  // Replaces `any_owner`.
  void show_owner(struct stat& file) const noexcept {
    if (file.st_uid == any_owner) file.st_uid = user.files;
    if (file.st_gid == any_owner) file.st_gid = group.files;
  }

  // These three also change the capabilities as Linux does. They do not check permissions.
  void change_user(const Ids& to, bool keeps_capabilities) noexcept;
  void change_user_of_files(uid_t to) noexcept;
  void execute(const struct stat& program, bool allows_new_privileges) noexcept;

  bool operator==(const Credentials&) const = default;

  Ids user = Ids::all(default_user);
  Ids group = Ids::all(default_user);
  std::vector<gid_t> groups{default_user};  // sorted
  CapabilitySet effective = 0;
  CapabilitySet permitted = 0;
  CapabilitySet inheritable = 0;
  CapabilitySet ambient = 0;
  CapabilitySet bounding = all_capabilities;
  std::uint32_t secure_bits = 0;  // without SECBIT_KEEP_CAPS, which `ThreadOptions` has
  bool is_secure_start = false;   // AT_SECURE
  // Elsewhere the ids never change, set-user-ID bits have no effect, and no owners are stored.
  bool is_in_container = false;
};

}  // namespace piccolo::posix
