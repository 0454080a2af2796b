#pragma once

// System V semaphores and message queues, and POSIX message queues. They belong to the host, and
// last until they are removed or it loses its power.

#include <fcntl.h>
#include <mqueue.h>
#include <sys/msg.h>
#include <sys/sem.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"

namespace piccolo::posix {

struct Call;

inline constexpr std::array ipc_get_flags{NAME(IPC_CREAT), NAME(IPC_EXCL)};
inline constexpr std::array semctl_commands{
    NAME(IPC_RMID), NAME(IPC_SET),  NAME(IPC_STAT), NAME(IPC_INFO),    NAME(GETPID),
    NAME(GETVAL),   NAME(GETALL),   NAME(GETNCNT),  NAME(GETZCNT),     NAME(SETVAL),
    NAME(SETALL),   NAME(SEM_STAT), NAME(SEM_INFO), NAME(SEM_STAT_ANY)};
inline constexpr std::array msgctl_commands{NAME(IPC_RMID),    NAME(IPC_SET),  NAME(IPC_STAT),
                                            NAME(IPC_INFO),    NAME(MSG_STAT), NAME(MSG_INFO),
                                            NAME(MSG_STAT_ANY)};
inline constexpr std::array ipc_message_flags{NAME(IPC_NOWAIT), NAME(MSG_NOERROR), NAME(MSG_EXCEPT),
                                              NAME(MSG_COPY)};
inline constexpr std::array mq_open_flags{NAME_IN(O_ACCMODE, O_RDONLY),
                                          NAME_IN(O_ACCMODE, O_WRONLY),
                                          NAME_IN(O_ACCMODE, O_RDWR),
                                          NAME(O_CREAT),
                                          NAME(O_EXCL),
                                          NAME(O_NONBLOCK),
                                          NAME(O_CLOEXEC)};

// ---- semaphores.cpp ----
SysResult sys_semget(const Call& call, key_t key, int count, Flags<ipc_get_flags> flags);
SysResult sys_semop(const Call& call, int id, GuestPtr<const sembuf> operations, unsigned count);
SysResult sys_semtimedop(const Call& call, int id, GuestPtr<const sembuf> operations,
                         unsigned count, GuestPtr<const timespec> timeout);
SysResult sys_semctl(const Call& call, int id, int number, Symbol<semctl_commands> command,
                     Address argument);

// ---- messages.cpp ----
SysResult sys_msgget(const Call& call, key_t key, Flags<ipc_get_flags> flags);
SysResult sys_msgsnd(const Call& call, int id, GuestPtr<const long> message, std::size_t size,
                     Flags<ipc_message_flags> flags);
SysResult sys_msgrcv(const Call& call, int id, GuestPtr<long> message, std::size_t size, long type,
                     Flags<ipc_message_flags> flags);
SysResult sys_msgctl(const Call& call, int id, Symbol<msgctl_commands> command,
                     GuestPtr<msqid_ds> data);

// ---- posix_queues.cpp ----
SysResult sys_mq_open(const Call& call, GuestString name, Flags<mq_open_flags> flags, Mode mode,
                      GuestPtr<const mq_attr> attributes);
SysResult sys_mq_unlink(const Call& call, GuestString name);
SysResult sys_mq_timedsend(const Call& call, Fd fd, GuestPtr<const std::byte> data,
                           std::size_t size, unsigned priority, GuestPtr<const timespec> deadline);
SysResult sys_mq_timedreceive(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size,
                              GuestPtr<unsigned> priority, GuestPtr<const timespec> deadline);
SysResult sys_mq_notify(const Call& call, Fd fd, GuestPtr<const sigevent> event);
SysResult sys_mq_getsetattr(const Call& call, Fd fd, GuestPtr<const mq_attr> attributes,
                            GuestPtr<mq_attr> old_attributes);

}  // namespace piccolo::posix
