// mq_overview(7). The C library removes the slash that a name begins with.

#include <cerrno>
#include <climits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "calls/call.hpp"
#include "calls/ipc/ipc.hpp"
#include "calls/ipc/ipc_namespace.hpp"
#include "calls/ipc/posix_queue.hpp"
#include "files/times.hpp"
#include "process/deadline.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

// Defaults and limits: /proc/sys/fs/mqueue.
constexpr long most_queued_messages = 10;
constexpr long largest_queued_message = 8192;
constexpr std::size_t most_posix_queues = 256;

struct PosixQueueNames {
  std::map<std::string, std::shared_ptr<PosixQueue>> queues;
};

OrErrno<std::string> read_queue_name(const Call& call, GuestString from) {
  auto name = call.string(from);
  if (!name) return name;
  if (name->empty()) return std::unexpected(-ENOENT);
  if (name->contains('/') || *name == "." || *name == "..") return std::unexpected(-EACCES);
  if (name->size() > NAME_MAX) return std::unexpected(-ENAMETOOLONG);
  return name;
}

OrErrno<std::shared_ptr<PosixQueue>> create_posix_queue(const Call& call,
                                                        const PosixQueueNames& names, Mode mode,
                                                        const mq_attr& wanted) {
  if (names.queues.size() >= most_posix_queues) return std::unexpected(-ENOSPC);
  if (wanted.mq_maxmsg <= 0 || wanted.mq_maxmsg > most_queued_messages || wanted.mq_msgsize <= 0 ||
      wanted.mq_msgsize > largest_queued_message) {
    return std::unexpected(-EINVAL);
  }
  auto queue = std::make_shared<PosixQueue>();
  queue->mode = mode.value & ACCESSPERMS & ~call.process.file_system.umask;
  queue->most_messages = static_cast<std::size_t>(wanted.mq_maxmsg);
  queue->message_size = static_cast<std::size_t>(wanted.mq_msgsize);
  const auto cost = [](const PosixQueue& each) {
    constexpr std::size_t overhead = 96;
    return each.most_messages * (each.message_size + overhead);
  };
  std::size_t bytes = cost(*queue);
  for (const auto& [name, each] : names.queues) bytes += cost(*each);
  if (bytes > call.process.identity.limit(RLIMIT_MSGQUEUE)) return std::unexpected(-EMFILE);
  return queue;
}

// Null (EBADF) also if the file has the access mode `wrong_mode`.
PosixQueueFile* find_queue_file(const Call& call, Fd fd, int wrong_mode = -1) {
  auto* const file = dynamic_cast<PosixQueueFile*>(call.file(fd));
  return file == nullptr || (file->flags & O_ACCMODE) == wrong_mode ? nullptr : file;
}

OrErrno<std::optional<Duration>> read_queue_deadline(const Call& call,
                                                     GuestPtr<const timespec> from) {
  if (!from) return std::nullopt;
  const auto given = call.read(from);
  if (!given) return std::unexpected(-EFAULT);
  const auto time = to_duration(*given);
  if (!time) return std::unexpected(-EINVAL);
  return time;
}

SysResult wait_for_queue(const Call& call, const File& file, WatchList& list,
                         std::optional<Duration> deadline) {
  if ((file.flags & O_NONBLOCK) != 0) return -EAGAIN;
  if (deadline && !wait_until_clock(call.thread, call.process.clocks, ClockBase::wall, *deadline))
    return -ETIMEDOUT;
  call.thread.wait_for(list);
  return call_waits;
}

void notify_of_message(const Process& sender, PosixQueue& queue) {
  const auto notification = std::exchange(queue.notification, std::nullopt);
  Process* const receiver = notification ? sender.table.find(notification->pid) : nullptr;
  if (receiver == nullptr || notification->signal == 0) return;
  siginfo_t info{};
  info.si_signo = notification->signal;
  info.si_code = SI_MESGQ;
  info.si_pid = sender.id;
  info.si_uid = sender.credentials().user.real;
  info.si_value = notification->value;
  static_cast<void>(receiver->send_signal(info));
}

}  // namespace

SysResult sys_mq_open(const Call& call, GuestString name, Flags<mq_open_flags> flags, Mode mode,
                      GuestPtr<const mq_attr> attributes) {
  const auto wanted = attributes ? call.read(attributes)
                                 : mq_attr{0, most_queued_messages, largest_queued_message, 0, {}};
  if (!wanted) return -EFAULT;
  const auto text = read_queue_name(call, name);
  if (!text) return text.error();
  if (call.process.files.is_full()) return -EMFILE;
  const auto names = IpcNamespace::state<PosixQueueNames>(call.process.env);
  auto found = names->queues.find(*text);
  const int access = flags.value & O_ACCMODE;
  if (found == names->queues.end()) {
    if (!flags.has(O_CREAT)) return -ENOENT;
    auto created = create_posix_queue(call, *names, mode, *wanted);
    if (!created) return created.error();
    found = names->queues.emplace(*text, std::move(*created)).first;
  } else {
    if (flags.has(O_CREAT) && flags.has(O_EXCL)) return -EEXIST;
    if (access == O_ACCMODE) return -EINVAL;
    const mode_t needed = (access != O_WRONLY ? S_IRUSR : 0U) | (access != O_RDONLY ? S_IWUSR : 0U);
    if ((needed & ~found->second->mode) != 0) return -EACCES;
  }
  return call.process.files.add(
      std::make_shared<PosixQueueFile>(found->second, flags.value & (O_ACCMODE | O_NONBLOCK)),
      true);
}

SysResult sys_mq_unlink(const Call& call, GuestString name) {
  const auto text = read_queue_name(call, name);
  if (!text) return text.error();
  return IpcNamespace::state<PosixQueueNames>(call.process.env)->queues.erase(*text) > 0 ? 0
                                                                                         : -ENOENT;
}

SysResult sys_mq_timedsend(const Call& call, Fd fd, GuestPtr<const std::byte> data,
                           std::size_t size, unsigned priority, GuestPtr<const timespec> deadline) {
  const auto end = read_queue_deadline(call, deadline);
  if (!end) return end.error();
  if (priority >= MQ_PRIO_MAX) return -EINVAL;
  const PosixQueueFile* const file = find_queue_file(call, fd, O_RDONLY);
  if (file == nullptr) return -EBADF;
  PosixQueue& queue = *file->queue;
  if (size > queue.message_size) return -EMSGSIZE;
  std::vector<std::byte> message(size);
  if (!call.process.read(message, data.address)) return -EFAULT;
  if (queue.is_full()) return wait_for_queue(call, *file, queue.changed, *end);
  if (queue.messages.empty() && queue.receivers.all().empty())
    notify_of_message(call.process, queue);
  queue.messages.emplace(priority, std::move(message));
  queue.receivers.notify();
  queue.changed.notify();
  return 0;
}

SysResult sys_mq_timedreceive(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size,
                              GuestPtr<unsigned> priority, GuestPtr<const timespec> deadline) {
  const auto end = read_queue_deadline(call, deadline);
  if (!end) return end.error();
  const PosixQueueFile* const file = find_queue_file(call, fd, O_WRONLY);
  if (file == nullptr) return -EBADF;
  PosixQueue& queue = *file->queue;
  if (size < queue.message_size) return -EMSGSIZE;
  if (queue.messages.empty()) return wait_for_queue(call, *file, queue.receivers, *end);
  const auto taken = queue.messages.extract(queue.messages.begin());
  queue.changed.notify();
  if (call.write_if_wanted(priority, taken.key()) < 0 ||
      !call.process.write(into.address, taken.mapped()))
    return -EFAULT;
  return static_cast<SysResult>(taken.mapped().size());
}

SysResult sys_mq_notify(const Call& call, Fd fd, GuestPtr<const sigevent> event) {
  const auto wanted = event ? call.read(event) : sigevent{};
  if (!wanted) return -EFAULT;
  if (wanted->sigev_notify == SIGEV_THREAD) return call.refuse(EINVAL, "SIGEV_THREAD");
  const int signal = wanted->sigev_notify == SIGEV_SIGNAL ? wanted->sigev_signo : 0;
  if ((wanted->sigev_notify != SIGEV_SIGNAL && wanted->sigev_notify != SIGEV_NONE) || signal < 0 ||
      signal >= NSIG) {
    return -EINVAL;
  }
  const PosixQueueFile* const file = find_queue_file(call, fd);
  if (file == nullptr) return -EBADF;
  auto& notification = file->queue->notification;
  if (!event) {
    if (notification && notification->pid == call.process.id) notification.reset();
    return 0;
  }
  if (notification && call.process.table.find(notification->pid) != nullptr) return -EBUSY;
  notification = PosixQueue::Notification{call.process.id, signal, wanted->sigev_value, file};
  return 0;
}

SysResult sys_mq_getsetattr(const Call& call, Fd fd, GuestPtr<const mq_attr> attributes,
                            GuestPtr<mq_attr> old_attributes) {
  const auto wanted = attributes ? call.read(attributes) : mq_attr{};
  if (!wanted) return -EFAULT;
  if ((wanted->mq_flags & ~long{O_NONBLOCK}) != 0) return -EINVAL;
  PosixQueueFile* const file = find_queue_file(call, fd);
  if (file == nullptr) return -EBADF;
  const PosixQueue& queue = *file->queue;
  const mq_attr before{file->flags & O_NONBLOCK,
                       static_cast<long>(queue.most_messages),
                       static_cast<long>(queue.message_size),
                       static_cast<long>(queue.messages.size()),
                       {}};
  if (attributes) file->flags = (file->flags & ~O_NONBLOCK) | static_cast<int>(wanted->mq_flags);
  return call.write_if_wanted(old_attributes, before);
}

}  // namespace piccolo::posix
