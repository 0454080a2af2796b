// msgget(2), msgop(2) and msgctl(2).

#include <algorithm>
#include <cerrno>
#include <climits>
#include <list>
#include <span>
#include <utility>
#include <vector>

#include "calls/call.hpp"
#include "calls/ipc/ipc.hpp"
#include "calls/ipc/ipc_namespace.hpp"
#include "calls/ipc/ipc_table.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t longest_message = 8192;     // msgmax
constexpr std::size_t default_capacity = 16'384;  // msgmnb

struct TypedMessage {
  long type = 0;
  std::vector<std::byte> text;
};

struct TypedQueue : IpcObject {
  std::list<TypedMessage> messages;
  std::size_t bytes = 0;
  std::size_t capacity = default_capacity;
  time_t sent_at = 0;
  time_t received_at = 0;
  int last_sender = 0;
  int last_receiver = 0;
  WatchList changed;  // its end also wakes those who wait
};

using TypedQueues = IpcTable<TypedQueue>;

OrErrno<TypedQueue*> find_typed_queue(const Call& call, int id, mode_t wanted) {
  TypedQueue* const queue = IpcNamespace::state<TypedQueues>(call.process.env)->find(id);
  if (queue == nullptr) return std::unexpected(call.thread.is_repeated ? -EIDRM : -EINVAL);
  if (!queue->allows(call, wanted)) return std::unexpected(-EACCES);
  return queue;
}

std::list<TypedMessage>::iterator select_message(std::list<TypedMessage>& messages, long type,
                                                 bool except) {
  if (type > 0) {
    return std::ranges::find_if(
        messages, [=](const TypedMessage& each) { return (each.type == type) != except; });
  }
  if (type == 0) return messages.begin();
  const auto lowest = std::ranges::min_element(messages, {}, &TypedMessage::type);
  return lowest != messages.end() && -lowest->type >= type ? lowest : messages.end();
}

SysResult describe_typed_queues(const Call& call, const TypedQueues& queues, bool usage,
                                GuestPtr<msginfo> to) {
  msginfo limits{};
  limits.msgmax = longest_message;
  limits.msgmnb = default_capacity;
  limits.msgmni = TypedQueues::most;
  limits.msgssz = 16;
  limits.msgseg = 0xffff;
  limits.msgpool = usage ? static_cast<int>(queues.objects.size()) : 512'000;
  limits.msgmap = limits.msgtql = usage ? 0 : default_capacity;
  for (const auto& [id, queue] : queues.objects) {
    limits.msgmap += usage ? static_cast<int>(queue.messages.size()) : 0;
    limits.msgtql += usage ? static_cast<int>(queue.bytes) : 0;
  }
  return call.write(to, limits) < 0 ? -EFAULT : queues.highest_index();
}

msqid_ds describe_typed_queue(const TypedQueue& queue) noexcept {
  msqid_ds about{};
  about.msg_perm = queue.permissions;
  about.msg_stime = queue.sent_at;
  about.msg_rtime = queue.received_at;
  about.msg_ctime = queue.changed_at;
  about.__msg_cbytes = queue.bytes;
  about.msg_qnum = queue.messages.size();
  about.msg_qbytes = queue.capacity;
  about.msg_lspid = queue.last_sender;
  about.msg_lrpid = queue.last_receiver;
  return about;
}

}  // namespace

SysResult sys_msgget(const Call& call, key_t key, Flags<ipc_get_flags> flags) {
  const auto queues = IpcNamespace::state<TypedQueues>(call.process.env);
  const auto found = queues->find_by_key(call, key, flags.value);
  if (!found) return found.error();
  const TypedQueue* const queue =
      *found != nullptr ? *found : queues->create(call.process, key, flags.value);
  return queue == nullptr ? -ENOSPC : queue->id;
}

SysResult sys_msgsnd(const Call& call, int id, GuestPtr<const long> message, std::size_t size,
                     Flags<ipc_message_flags> flags) {
  const auto type = call.read(message);
  if (!type) return -EFAULT;
  if (size > longest_message || id < 0 || *type < 1) return -EINVAL;
  std::vector<std::byte> text(size);
  if (!call.process.read(text, (message + 1).address)) return -EFAULT;
  const auto found = find_typed_queue(call, id, S_IWUSR);
  if (!found) return found.error();
  TypedQueue& queue = **found;
  if (queue.bytes + size > queue.capacity || queue.messages.size() >= queue.capacity) {
    if (flags.has(IPC_NOWAIT)) return -EAGAIN;
    call.thread.wait_for(queue.changed);
    return call_waits;
  }
  queue.messages.push_back({*type, std::move(text)});
  queue.bytes += size;
  queue.sent_at = ipc_time(call.process);
  queue.last_sender = call.process.id;
  queue.changed.notify();
  return 0;
}

SysResult sys_msgrcv(const Call& call, int id, GuestPtr<long> message, std::size_t size, long type,
                     Flags<ipc_message_flags> flags) {
  if (id < 0 || size > LONG_MAX) return -EINVAL;
  if (flags.has(MSG_COPY))
    return flags.has(MSG_EXCEPT) || !flags.has(IPC_NOWAIT) ? -EINVAL
                                                           : call.refuse(ENOSYS, "MSG_COPY");
  const auto found = find_typed_queue(call, id, S_IRUSR);
  if (!found) return found.error();
  TypedQueue& queue = **found;
  const auto selected = select_message(queue.messages, type, flags.has(MSG_EXCEPT));
  if (selected == queue.messages.end()) {
    if (flags.has(IPC_NOWAIT)) return -ENOMSG;
    call.thread.wait_for(queue.changed);
    return call_waits;
  }
  if (selected->text.size() > size && !flags.has(MSG_NOERROR)) return -E2BIG;
  const TypedMessage taken = std::move(*selected);
  queue.messages.erase(selected);
  queue.bytes -= taken.text.size();
  queue.received_at = ipc_time(call.process);
  queue.last_receiver = call.process.id;
  queue.changed.notify();
  const auto text = std::span(taken.text).first(std::min(size, taken.text.size()));
  if (call.write(message, taken.type) < 0 || !call.process.write((message + 1).address, text))
    return -EFAULT;
  return static_cast<SysResult>(text.size());
}

SysResult sys_msgctl(const Call& call, int id, Symbol<msgctl_commands> command,
                     GuestPtr<msqid_ds> data) {
  if (id < 0 || command.name().empty()) return -EINVAL;
  const auto queues = IpcNamespace::state<TypedQueues>(call.process.env);
  if (command.value == IPC_INFO || command.value == MSG_INFO)
    return describe_typed_queues(call, *queues, command.value == MSG_INFO, {data.address});
  TypedQueue* const queue = queues->find(id);
  if (queue == nullptr) return -EINVAL;
  const bool controls = command.value == IPC_RMID || command.value == IPC_SET;
  if (controls && !owns_ipc(call.process.credentials(), queue->permissions)) return -EPERM;
  if (command.value == IPC_RMID) {
    queues->objects.erase(id);
    return 0;
  }
  if (command.value != IPC_SET) {
    if (command.value != MSG_STAT_ANY && !queue->allows(call, S_IRUSR)) return -EACCES;
    if (call.write(data, describe_typed_queue(*queue)) < 0) return -EFAULT;
    return command.value == IPC_STAT ? 0 : id;
  }
  const auto wanted = call.read(data);
  if (!wanted) return -EFAULT;
  if (wanted->msg_qbytes > default_capacity) return -EPERM;
  if (const SysResult error = queue->set_permissions(wanted->msg_perm); error < 0) return error;
  queue->capacity = wanted->msg_qbytes;
  queue->changed_at = ipc_time(call.process);
  queue->changed.notify();
  return 0;
}

}  // namespace piccolo::posix
