// The ids and capabilities of a process: see credentials(7).

#include <algorithm>
#include <vector>

#include "calls/call.hpp"
#include "calls/system/system.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

constexpr int unchanged_argument = -1;

const Ids& ids_of(const Call& call, IdKind kind) noexcept {
  const Credentials& own = call.process.credentials();
  return kind == IdKind::user ? own.user : own.group;
}

bool can_take_any(const Call& call, IdKind kind) noexcept {
  return call.process.credentials().can(kind == IdKind::user ? CAP_SETUID : CAP_SETGID);
}

std::uint32_t id_or(int given, std::uint32_t otherwise) noexcept {
  return given == unchanged_argument ? otherwise : static_cast<std::uint32_t>(given);
}

// The C library repeats the call in each thread, so any of them may be the first.
SysResult commit_ids(const Call& call, IdKind kind, Ids to) {
  Process& process = call.process;
  to.files = to.effective;
  if (to.effective != ids_of(call, kind).effective) {
    process.options.is_dumpable = false;
    process.options.signal_at_end_of_parent = 0;
  }
  const auto keeps = [](const Thread& each) { return each.options.keeps_capabilities; };
  if (kind == IdKind::user) {
    process.credentials().change_user(to, std::ranges::any_of(process.threads(), keeps));
  } else {
    process.credentials().group = to;
  }
  return 0;
}

// How many structures of capabilities the caller has. For an unknown version, this writes the
// preferred one into the header.
OrErrno<std::size_t> capability_words(const Call& call, GuestPtr<__user_cap_header_struct> header) {
  const GuestPtr<std::uint32_t> version_at{header.address};
  const auto version = call.read(version_at);
  if (!version) return std::unexpected(-EFAULT);
  if (*version == _LINUX_CAPABILITY_VERSION_1) return 1;
  if (*version == _LINUX_CAPABILITY_VERSION_2 || *version == _LINUX_CAPABILITY_VERSION_3) return 2;
  return std::unexpected(call.write(version_at, _LINUX_CAPABILITY_VERSION_3) < 0 ? -EFAULT
                                                                                 : -EINVAL);
}

}  // namespace

template <IdKind Kind>
SysResult IdCalls<Kind>::get_real(const Call& call) {
  return ids_of(call, Kind).real;
}

template <IdKind Kind>
SysResult IdCalls<Kind>::get_effective(const Call& call) {
  return ids_of(call, Kind).effective;
}

template <IdKind Kind>
SysResult IdCalls<Kind>::get_all(const Call& call, GuestPtr<uid_t> real, GuestPtr<uid_t> effective,
                                 GuestPtr<uid_t> saved) {
  const Ids& ids = ids_of(call, Kind);
  if (call.write(real, ids.real) < 0 || call.write(effective, ids.effective) < 0) return -EFAULT;
  return call.write(saved, ids.saved);
}

template <IdKind Kind>
SysResult IdCalls<Kind>::set(const Call& call, int id) {
  if (id == unchanged_argument) return -EINVAL;
  const auto wanted = static_cast<std::uint32_t>(id);
  if (can_take_any(call, Kind)) return commit_ids(call, Kind, Ids::all(wanted));
  const Ids& now = ids_of(call, Kind);
  if (wanted != now.real && wanted != now.saved) return -EPERM;
  return commit_ids(call, Kind, {now.real, wanted, now.saved});
}

template <IdKind Kind>
SysResult IdCalls<Kind>::set_real_and_effective(const Call& call, int real, int effective) {
  const Ids& now = ids_of(call, Kind);
  Ids to{id_or(real, now.real), id_or(effective, now.effective), now.saved};
  const bool has_both = (to.real == now.real || to.real == now.effective) && now.has(to.effective);
  if (!has_both && !can_take_any(call, Kind)) return -EPERM;
  if (real != unchanged_argument || id_or(effective, now.real) != now.real) to.saved = to.effective;
  return commit_ids(call, Kind, to);
}

template <IdKind Kind>
SysResult IdCalls<Kind>::set_all(const Call& call, int real, int effective, int saved) {
  const Ids& now = ids_of(call, Kind);
  const Ids to{id_or(real, now.real), id_or(effective, now.effective), id_or(saved, now.saved)};
  const bool has_all = now.has(to.real) && now.has(to.effective) && now.has(to.saved);
  return has_all || can_take_any(call, Kind) ? commit_ids(call, Kind, to) : -EPERM;
}

// Returns the old id, whether or not it has changed.
template <IdKind Kind>
SysResult IdCalls<Kind>::set_for_files(const Call& call, int id) {
  const Ids before = ids_of(call, Kind);
  const std::uint32_t wanted = id_or(id, before.files);
  if (!before.has(wanted) && !can_take_any(call, Kind)) return before.files;
  if constexpr (Kind == IdKind::user) {
    call.process.credentials().change_user_of_files(wanted);
  } else {
    call.process.credentials().group.files = wanted;
  }
  return before.files;
}

template struct IdCalls<IdKind::user>;
template struct IdCalls<IdKind::group>;

SysResult sys_getgroups(const Call& call, int size, GuestPtr<gid_t> groups) {
  const std::vector<gid_t>& own = call.process.credentials().groups;
  if (size == 0) return std::ssize(own);
  if (size < std::ssize(own)) return -EINVAL;
  return call.process.write(groups.address, std::as_bytes(std::span(own))) ? std::ssize(own)
                                                                           : -EFAULT;
}

// Needs CAP_SETGID even if nothing would change.
SysResult sys_setgroups(const Call& call, int size, GuestPtr<const gid_t> groups) {
  constexpr int most_groups = 65'536;  // NGROUPS_MAX
  if (!can_take_any(call, IdKind::group)) return -EPERM;
  if (size < 0 || size > most_groups) return -EINVAL;
  std::vector<gid_t> wanted(static_cast<std::size_t>(size));
  if (!call.process.read(std::as_writable_bytes(std::span(wanted)), groups.address)) return -EFAULT;
  std::ranges::sort(wanted);
  if (!wanted.empty() && wanted.back() == unchanged_id) return -EINVAL;
  call.process.credentials().groups = std::move(wanted);
  return 0;
}

SysResult sys_capget(const Call& call, GuestPtr<__user_cap_header_struct> header,
                     GuestPtr<__user_cap_data_struct> data) {
  const auto words = capability_words(call, header);
  if (!words) return !data && words.error() == -EINVAL ? 0 : words.error();
  if (!data) return 0;
  const auto given = call.read(header);
  if (!given) return -EFAULT;
  if (given->pid < 0) return -EINVAL;
  const Process* const process =
      given->pid == 0 ? &call.process : call.process.table.find_thread(given->pid).process;
  if (process == nullptr && given->pid != init_id) return -ESRCH;
  const Credentials its = process != nullptr ? process->credentials() : Credentials();
  for (std::size_t i = 0; i < *words; ++i) {
    const auto word = [i](CapabilitySet set) {
      return static_cast<std::uint32_t>(set >> (32 * i));
    };
    if (call.write(data + i, {word(its.effective), word(its.permitted), word(its.inheritable)}) < 0)
      return -EFAULT;
  }
  return 0;
}

SysResult sys_capset(const Call& call, GuestPtr<__user_cap_header_struct> header,
                     GuestPtr<const __user_cap_data_struct> data) {
  const auto words = capability_words(call, header);
  if (!words) return words.error();
  const auto given = call.read(header);
  if (!given) return -EFAULT;
  if (given->pid != 0 && given->pid != call.thread.id) return -EPERM;
  CapabilitySet effective = 0;
  CapabilitySet permitted = 0;
  CapabilitySet inheritable = 0;
  for (std::size_t i = 0; i < *words; ++i) {
    const auto sets = call.read(data + i);
    if (!sets) return -EFAULT;
    const auto set = [i](CapabilitySet word) { return word << (32 * i) & all_capabilities; };
    effective |= set(sets->effective);
    permitted |= set(sets->permitted);
    inheritable |= set(sets->inheritable);
  }
  Credentials& own = call.process.credentials();
  const CapabilitySet can_inherit =
      own.bounding & (own.can(CAP_SETPCAP) ? all_capabilities : own.permitted);
  if ((inheritable & ~(own.inheritable | can_inherit)) != 0 || (permitted & ~own.permitted) != 0 ||
      (effective & ~permitted) != 0)
    return -EPERM;
  own.effective = effective;
  own.permitted = permitted;
  own.inheritable = inheritable;
  own.ambient &= permitted & inheritable;
  return 0;
}

}  // namespace piccolo::posix
