#pragma once

// The System V objects of one kind, by key and by id: see sysvipc(7).

#include <sys/ipc.h>
#include <sys/stat.h>

#include <cerrno>
#include <ctime>
#include <map>

#include "calls/call.hpp"
#include "calls/ipc/ipc_namespace.hpp"
#include "files/times.hpp"

namespace piccolo::posix {

struct IpcObject {
  // `wanted` has the bits for an owner, such as S_IRUSR.
  bool allows(const Call& call, mode_t wanted) const noexcept {
    return ipc_permits(call.process.credentials(), permissions, wanted >> 6U);
  }
  // IPC_SET.
  SysResult set_permissions(const ipc_perm& wanted) noexcept {
    if (wanted.uid == static_cast<uid_t>(-1) || wanted.gid == static_cast<gid_t>(-1))
      return -EINVAL;
    permissions.uid = wanted.uid;
    permissions.gid = wanted.gid;
    permissions.mode = wanted.mode & ACCESSPERMS;
    return 0;
  }

  int id = 0;
  ipc_perm permissions{};
  time_t changed_at = 0;
};

inline time_t ipc_time(const Process& process) noexcept {
  return to_timespec(process.clocks.peek(ClockBase::wall)).tv_sec;
}

// `Object` derives from IpcObject. No id is used twice, and an id is also its own index.
template <class Object>
class IpcTable {
 public:
  static constexpr int most = 32'000;

  Object* find(int id) noexcept {
    const auto found = objects.find(id);
    return found == objects.end() ? nullptr : &found->second;
  }
  // The object that a call such as semget(2) opens, or null if it must create one.
  OrErrno<Object*> find_by_key(const Call& call, key_t key, int flags) noexcept {
    if (key == IPC_PRIVATE) return nullptr;
    for (auto& [id, object] : objects) {
      if (object.permissions.__key != key) continue;
      if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) return std::unexpected(-EEXIST);
      const auto wanted = static_cast<mode_t>(flags | flags << 3 | flags << 6) & S_IRWXU;
      if (!object.allows(call, wanted)) return std::unexpected(-EACCES);
      return &object;
    }
    if ((flags & IPC_CREAT) == 0) return std::unexpected(-ENOENT);
    return nullptr;
  }
  // Null if there are too many (ENOSPC).
  Object* create(const Process& process, key_t key, int flags) {
    if (objects.size() >= most) return nullptr;
    Object& object = objects[next_id_];
    object.id = next_id_++;
    object.permissions.__key = key;
    give_to_creator(object.permissions, process.credentials());
    object.permissions.mode = static_cast<mode_t>(flags) & ACCESSPERMS;
    object.changed_at = ipc_time(process);
    return &object;
  }
  int highest_index() const noexcept { return objects.empty() ? 0 : objects.rbegin()->first; }

  std::map<int, Object> objects;

 private:
  int next_id_ = 0;
};

}  // namespace piccolo::posix
