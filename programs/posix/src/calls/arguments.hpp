#pragma once

// The types of the arguments of system calls. Each is made from one register, and says how a trace
// prints it. Handlers may also take plain integers.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>

namespace piccolo::posix {

struct Fd {
  int number = -1;
};

// A descriptor of a directory, or AT_FDCWD.
struct DirFd {
  int number = -1;
};

// File type and permissions.
struct Mode {
  std::uint32_t value = 0;
};

// An address in the program that the call does not read or write through.
struct Address {
  std::uint64_t value = 0;
};

// A null-terminated string in the program.
struct GuestString {
  std::uint64_t address = 0;
};

// An object or array in the program: an input if T is const, otherwise an output or both. A trace
// takes the length of an array from the next argument, and that of output bytes from the result.
template <class T>
struct GuestPtr {
  std::uint64_t address = 0;

  explicit operator bool() const noexcept { return address != 0; }
  GuestPtr operator+(std::size_t count) const noexcept { return {address + count * sizeof(T)}; }
  GuestPtr<const T> as_const() const noexcept { return {address}; }
};

// The name of a constant. It applies if the bits of `mask` have its value.
struct Name {
  std::uint64_t value = 0;
  std::string_view text;
  std::uint64_t mask = 0;
};

template <class T>
constexpr Name make_name(T value, std::string_view text, std::uint64_t mask = 0) noexcept {
  const std::uint64_t bits =
      sizeof(T) == 8 ? static_cast<std::uint64_t>(value) : static_cast<std::uint32_t>(value);
  return {bits, text, mask != 0 ? mask : bits};
}

// For arrays of names: `inline constexpr std::array pipe_flags{NAME(O_CLOEXEC), NAME(O_DIRECT)};`
#define NAME(constant) ::piccolo::posix::make_name(constant, #constant)
// For a value of a field among flags: `NAME_IN(O_ACCMODE, O_RDONLY)`.
#define NAME_IN(mask, constant) ::piccolo::posix::make_name(constant, #constant, mask)

// A set of the flags in an array of names.
template <const auto& Names, class Bits = int>
struct Flags {
  Bits value = 0;

  // Whether any of these bits is set.
  constexpr bool has(Bits bits) const noexcept { return (value & bits) != 0; }
  // The bits without a name. Most calls fail with EINVAL if there are any.
  constexpr Bits unknown() const noexcept {
    std::uint64_t known = 0;
    for (const Name& name : Names) known |= name.mask;
    return value & static_cast<Bits>(~known);
  }
};

// One of the constants in an array of names, or any other value.
template <const auto& Names, class Value = int>
struct Symbol {
  Value value = 0;

  // Empty if the value has no name.
  constexpr std::string_view name() const noexcept {
    for (const Name& each : Names) {
      if (static_cast<Value>(each.value) == value) return each.text;
    }
    return {};
  }
};

// The argument in a register. Like the kernel, this ignores the bits that the type does not have.
template <class T>
constexpr T argument_from(std::uint64_t word) noexcept {
  if constexpr (std::is_integral_v<T>) {
    return static_cast<T>(word);
  } else if constexpr (requires(T argument) { argument.number; }) {
    return {static_cast<int>(word)};
  } else if constexpr (requires(T argument) { argument.value; }) {
    return {static_cast<decltype(T::value)>(word)};
  } else {
    return {word};
  }
}

}  // namespace piccolo::posix
