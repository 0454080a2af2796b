#pragma once

// What the handler of a system call works with.

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {

// A task may keep a copy until the call has ended.
struct Call {
  Process& process;
  Thread& thread;

  // The open file, or null (EBADF). The call keeps it until it ends: after a wait, this gives the
  // same file even if another thread has closed or replaced the descriptor.
  File* file(Fd fd) const;

  // Empty if the program cannot read it (EFAULT).
  template <class T>
  std::optional<std::remove_const_t<T>> read(GuestPtr<T> from) const {
    static_assert(std::is_trivially_copyable_v<T>);
    std::remove_const_t<T> value{};
    if (!process.read(std::as_writable_bytes(std::span(&value, 1)), from.address))
      return std::nullopt;
    return value;
  }
  // Returns 0, or -EFAULT if the program cannot write there, as for a null pointer.
  template <class T>
  SysResult write(GuestPtr<T> to, const std::type_identity_t<T>& value) const {
    static_assert(std::is_trivially_copyable_v<T> && !std::is_const_v<T>);
    return process.write(to.address, std::as_bytes(std::span(&value, 1))) ? 0 : -EFAULT;
  }
  // The same for an optional output: does nothing for a null pointer.
  template <class T>
  SysResult write_if_wanted(GuestPtr<T> to, const std::type_identity_t<T>& value) const {
    return to ? write(to, value) : 0;
  }
  // Fails with -EFAULT, or with -ENAMETOOLONG if it needs more than `most` bytes with its null.
  std::expected<std::string, SysResult> string(GuestString from, std::size_t most = 4096) const;

  // For what Linux can do and the simulator cannot. Returns `-error`, which should be what Linux
  // returns if it lacks the feature, and reports it to the user. `what` names the flag or option,
  // and is the same for all such calls: "RENAME_WHITEOUT".
  SysResult refuse(int error, std::string_view what = {}) const;

  // For calls that take time, such as those that use the disk: the result is that of the task.
  SysResult later(Task<SysResult> rest) const {
    thread.rest_of_call.emplace(std::move(rest));
    return call_continues;
  }
  // Gives both files a descriptor, and writes these to an address. 0, or a negative error number.
  SysResult put_pair(GuestPtr<std::array<int, 2>> to, std::pair<FilePtr, FilePtr> ends,
                     bool close_on_exec) const;
};

}  // namespace piccolo::posix
