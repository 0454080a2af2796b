#include "calls/io/file_owner.hpp"

#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <memory>
#include <utility>

#include "calls/io/open_files.hpp"
#include "files/epoll.hpp"
#include "files/event_counter.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "process/process_table.hpp"
#include "process/signal_info.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {
namespace {

// `File::owner`.
class OwnerSignals final : public Watcher {
 public:
  OwnerSignals(std::weak_ptr<ProcessTable> table, const File& file)
      : table_(std::move(table)), file_(file), is_socket_(file_type(file) == S_IFSOCK) {}
  ~OwnerSignals() = default;
  OwnerSignals(const OwnerSignals&) = delete;
  OwnerSignals& operator=(const OwnerSignals&) = delete;

  FileOwnerId owner;
  int signal = 0;
  int descriptor = -1;  // that has turned O_ASYNC on

 private:
  void changed() noexcept override { happened(any_event, true); }
  bool happened(int events, bool /*may_be_woken*/) noexcept override {
    if (events == any_event) events = is_readable(file_) ? POLLIN : POLLOUT;
    if (is_socket_ && events == POLLPRI) send(kernel_signal(SIGURG));
    if ((file_.flags & O_ASYNC) == 0 || (events & without_signal) != 0) return false;
    if ((events & POLLIN) != 0) report(POLL_IN, POLLIN | POLLRDNORM);
    if ((events & POLLOUT) != 0) report(POLL_OUT, POLLOUT | POLLWRNORM | POLLWRBAND);
    return false;
  }

  // A plain SIGIO also says that the queue of signals is full.
  void report(int code, int band) const noexcept {
    siginfo_t info = kernel_signal(signal, code);
    info.si_band = band;
    info.si_fd = descriptor;
    if (signal == 0 || !send(info)) send(kernel_signal(SIGIO));
  }

  bool send(const siginfo_t& info) const noexcept {
    const std::shared_ptr<ProcessTable> table = table_.lock();
    if (table == nullptr || owner.id == 0) return true;
    if (owner.type == F_OWNER_PGRP) return table->signal_group(owner.id, info);
    Process* const process = table->find_thread(owner.id).process;
    return process == nullptr ||
           process->send_signal(info, owner.type == F_OWNER_TID ? owner.id : 0) >= 0;
  }

  const std::weak_ptr<ProcessTable> table_;
  const File& file_;
  const bool is_socket_;
};

OwnerSignals& owner_signals_of(const Call& call, File& file) {
  if (file.owner == nullptr) {
    file.owner = std::make_shared<OwnerSignals>(host_state<ProcessTable>(call.process.env), file);
    file.watchers.add(*file.owner);
  }
  return static_cast<OwnerSignals&>(*file.owner);
}

bool is_group_id(const Call& call, int id) { return call.process.table.session_of(id) != 0; }
bool is_thread_id(const Call& call, int id) {
  return call.process.table.find_thread(id).process != nullptr ||
         call.process.table.find_zombie(id) != nullptr;
}

}  // namespace

SysResult set_file_owner(const Call& call, File& file, FileOwnerId owner) {
  if (owner.type != F_OWNER_TID && owner.type != F_OWNER_PID && owner.type != F_OWNER_PGRP)
    return -EINVAL;
  if (owner.id != 0 && !is_thread_id(call, owner.id) && !is_group_id(call, owner.id)) return -ESRCH;
  owner_signals_of(call, file).owner = owner;
  return 0;
}

SysResult set_file_owner(const Call& call, File& file, int number) {
  if (number == INT_MIN) return -EINVAL;
  return set_file_owner(call, file, {number < 0 ? F_OWNER_PGRP : F_OWNER_PID, std::abs(number)});
}

FileOwnerId file_owner(const Call& call, const File& file) {
  if (file.owner == nullptr) return {};
  FileOwnerId owner = static_cast<const OwnerSignals&>(*file.owner).owner;
  if (owner.type == F_OWNER_PGRP ? !is_group_id(call, owner.id) : !is_thread_id(call, owner.id))
    owner.id = 0;
  return owner;
}

int file_owner_number(const Call& call, const File& file) {
  const FileOwnerId owner = file_owner(call, file);
  return owner.type == F_OWNER_PGRP ? -owner.id : owner.id;
}

void set_owner_signal(const Call& call, File& file, int signal) {
  owner_signals_of(call, file).signal = signal;
}

int owner_signal(const File& file) noexcept {
  return file.owner == nullptr ? 0 : static_cast<const OwnerSignals&>(*file.owner).signal;
}

bool set_signal_driven(const Call& call, Fd fd, File& file, bool on) {
  if (on == ((file.flags & O_ASYNC) != 0)) return true;
  if (!file.can_poll() || dynamic_cast<const Epoll*>(&file) != nullptr ||
      dynamic_cast<const EventCounter*>(&file) != nullptr) {
    return false;
  }
  file.flags ^= O_ASYNC;
  OwnerSignals& signals = owner_signals_of(call, file);
  signals.descriptor = fd.number;
  // A terminal chooses an owner by itself.
  if (on && signals.owner.id == 0 && file_type(file) == S_IFCHR)
    signals.owner = {F_OWNER_PID, call.process.id};
  return true;
}

}  // namespace piccolo::posix
