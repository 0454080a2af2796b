#pragma once

// A request of ioctl(2), as `File::ioctl` gets it. The requests that all files have (FIONBIO,
// FIOASYNC, FIOCLEX, FIONCLEX) do not get there. FIONREAD does, and falls back on
// `File::unread_bytes` if the file answers -ENOTTY.

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>

namespace piccolo::posix {

class Process;

class Ioctl {
 public:
  // The memory of the caller. False if it has none there.
  virtual bool read(std::span<std::byte> into, std::uint64_t from) const = 0;
  virtual bool write(std::uint64_t to, std::span<const std::byte> bytes) const = 0;
  // As `Call::refuse`: for a request that Linux has and we do not. Returns `-error`.
  virtual std::int64_t refuse(int error, std::string_view what) const = 0;

  // The object that the argument points to; empty for EFAULT.
  template <class T>
  std::optional<T> input() const {
    static_assert(std::is_trivially_copyable_v<T>);
    T value{};
    if (!read(std::as_writable_bytes(std::span(&value, 1)), argument)) return std::nullopt;
    return value;
  }
  // Stores an object where the argument points. 0 or -EFAULT.
  template <class T>
  std::int64_t output(const T& value) const {
    static_assert(std::is_trivially_copyable_v<T>);
    return write(argument, std::as_bytes(std::span(&value, 1))) ? 0 : -EFAULT;
  }

  Process& process;  // the caller
  const std::uint32_t request;
  const std::uint64_t argument;

 protected:
  Ioctl(Process& caller, std::uint32_t number, std::uint64_t value) noexcept
      : process(caller), request(number), argument(value) {}
  ~Ioctl() = default;
};

}  // namespace piccolo::posix
