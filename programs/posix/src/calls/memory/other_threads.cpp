// Memory as other threads and processes see it: membarrier(2) and process_vm_readv(2).

#include <algorithm>
#include <array>
#include <climits>
#include <span>
#include <vector>

#include "calls/memory/checks.hpp"
#include "calls/memory/memory.hpp"

namespace piccolo::posix {
namespace {

// The bytes that a list of iovec names, from the first on.
class VectorCursor {
 public:
  static OrErrno<VectorCursor> read(const Call& call, GuestPtr<const iovec> list,
                                    std::size_t count) {
    if (count > IOV_MAX) return std::unexpected(-EINVAL);
    VectorCursor cursor;
    for (std::size_t i = 0; i < count; ++i) {
      const std::optional<iovec> part = call.read(list + i);
      if (!part) return std::unexpected(-EFAULT);
      if (part->iov_len > SSIZE_MAX) return std::unexpected(-EINVAL);
      const auto begin = reinterpret_cast<std::uint64_t>(part->iov_base);
      if (part->iov_len != 0) cursor.left_.push_back({begin, begin + part->iov_len});
    }
    std::ranges::reverse(cursor.left_);
    return cursor;
  }

  bool is_at_end() const noexcept { return left_.empty(); }
  std::uint64_t address() const noexcept { return left_.back().begin; }
  // Up to the end of the page, which can be the last accessible one.
  std::uint64_t next_bytes() const noexcept {
    return std::min(left_.back().size(), page_bytes - address() % page_bytes);
  }
  void skip(std::uint64_t bytes) noexcept {
    left_.back().begin += bytes;
    if (left_.back().size() == 0) left_.pop_back();
  }

 private:
  std::vector<Extent> left_;
};

struct VectorList {
  GuestPtr<const iovec> parts;
  std::size_t count = 0;
};

SysResult copy_between(const Call& call, pid_t pid, VectorList local, VectorList remote,
                       bool writes) {
  OrErrno<VectorCursor> here = VectorCursor::read(call, local.parts, local.count);
  if (!here) return here.error();
  if (here->is_at_end()) return 0;
  OrErrno<VectorCursor> there = VectorCursor::read(call, remote.parts, remote.count);
  if (!there) return there.error();
  if (there->is_at_end()) return 0;
  Process* const other = call.process.table.find_thread(pid).process;
  if (other == nullptr) return pid == init_id ? -EPERM : -ESRCH;
  SysResult copied = 0;
  std::array<std::byte, page_bytes> buffer{};
  while (!here->is_at_end() && !there->is_at_end()) {
    const auto bytes = std::span(buffer).first(std::min(here->next_bytes(), there->next_bytes()));
    const bool is_copied =
        writes ? call.process.read(bytes, here->address()) && other->write(there->address(), bytes)
               : other->read(bytes, there->address()) && call.process.write(here->address(), bytes);
    if (!is_copied) return copied > 0 ? copied : -EFAULT;
    copied += std::ssize(bytes);
    here->skip(bytes.size());
    there->skip(bytes.size());
  }
  return copied;
}

}  // namespace

// One thread runs at a time, so each system call is a barrier for all of them.
SysResult sys_membarrier(const Call& call, Symbol<membarrier_names> command, unsigned flags,
                         int /*processor*/) {
  const bool may_name_processor = command.value == MEMBARRIER_CMD_PRIVATE_EXPEDITED_RSEQ;
  const unsigned known = may_name_processor ? unsigned{MEMBARRIER_CMD_FLAG_CPU} : 0U;
  if (command.name().empty() || (flags & ~known) != 0) return -EINVAL;
  int& registered = call.process.memory->barriers;
  switch (command.value) {
    case MEMBARRIER_CMD_QUERY:
      return 2 * MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_RSEQ - 1;
    case MEMBARRIER_CMD_PRIVATE_EXPEDITED:
    case MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE:
    case MEMBARRIER_CMD_PRIVATE_EXPEDITED_RSEQ:
      return (registered & 2 * command.value) != 0 ? 0 : -EPERM;  // the next bit registers it
    default:
      registered |= command.value;
      return 0;
  }
}

SysResult sys_process_vm_readv(const Call& call, pid_t pid, GuestPtr<const iovec> local,
                               std::size_t local_count, GuestPtr<const iovec> remote,
                               std::size_t remote_count, std::uint64_t flags) {
  if (flags != 0) return -EINVAL;
  return copy_between(call, pid, {local, local_count}, {remote, remote_count}, false);
}

SysResult sys_process_vm_writev(const Call& call, pid_t pid, GuestPtr<const iovec> local,
                                std::size_t local_count, GuestPtr<const iovec> remote,
                                std::size_t remote_count, std::uint64_t flags) {
  if (flags != 0) return -EINVAL;
  return copy_between(call, pid, {local, local_count}, {remote, remote_count}, true);
}

}  // namespace piccolo::posix
