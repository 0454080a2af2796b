#pragma once

// Where the System V objects and the POSIX message queues of a host are, and who may use them.

#include <sys/ipc.h>

#include <deque>
#include <memory>
#include <utility>

#include "fs/credentials.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {

class IpcNamespace {
 public:
  // Like `host_state`.
  template <class T>
  static std::shared_ptr<T> state(Env& env) {
    std::shared_ptr<void>& found = host_state<IpcNamespace>(env)->current_[typeid(T)];
    if (found == nullptr) found = std::make_shared<T>();
    return std::static_pointer_cast<T>(found);
  }
  // At each start of a container.
  static void renew(Env& env) {
    IpcNamespace& own = *host_state<IpcNamespace>(env);
    if (!own.current_.empty()) own.earlier_.push_back(std::exchange(own.current_, {}));
  }

 private:
  HostStates current_;
  std::deque<HostStates> earlier_;  // guests may still wait for their objects
};

inline void give_to_creator(ipc_perm& object, const Credentials& creator) noexcept {
  object.uid = object.cuid = creator.user.effective;
  object.gid = object.cgid = creator.group.effective;
}

// It can change and remove the object. Root in a container has no capability for that.
inline bool owns_ipc(const Credentials& user, const ipc_perm& object) noexcept {
  return user.user.effective == object.uid || user.user.effective == object.cuid;
}

// `access` has R_OK, W_OK and X_OK.
inline bool ipc_permits(const Credentials& user, const ipc_perm& object, unsigned access) noexcept {
  const bool is_in_group = user.is_in_group(object.gid) || user.is_in_group(object.cgid);
  const unsigned shift = owns_ipc(user, object) ? 6 : is_in_group ? 3 : 0;
  return (access & ~(object.mode >> shift) & S_IRWXO) == 0;
}

}  // namespace piccolo::posix
