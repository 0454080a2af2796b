#pragma once

// The type of an argument as a value, for traces.

#include <sys/epoll.h>
#include <sys/poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>

#include <array>
#include <span>

#include "calls/arguments.hpp"

namespace piccolo::posix {

struct Parameter {
  enum class Kind : std::uint8_t {
    int32,
    uint32,
    int64,
    uint64,
    directory,
    mode,
    address,
    flags,
    symbol,
    // Pointers.
    string,
    strings,
    bytes,
    one_int32,
    one_int64,
    two_descriptors,
    time_spec,
    time_value,
    status,
    socket_address,
    message,
    vectors,
    poll_list,
    epoll_events,
  };

  Kind kind = Kind::address;
  bool is_output = false;
  bool is_wide = false;  // flags or a symbol of 64 bits
  std::span<const Name> names = {};
};

template <class T>
constexpr Parameter::Kind kind_of_pointer_to() noexcept {
  using enum Parameter::Kind;
  if (std::is_same_v<T, std::byte> || std::is_same_v<T, char>) return bytes;
  if (std::is_same_v<T, int> || std::is_same_v<T, unsigned>) return one_int32;
  if (std::is_same_v<T, long> || std::is_same_v<T, unsigned long>) return one_int64;
  if (std::is_same_v<T, GuestString>) return strings;
  if (std::is_same_v<T, std::array<int, 2>>) return two_descriptors;
  if (std::is_same_v<T, timespec>) return time_spec;
  if (std::is_same_v<T, timeval>) return time_value;
  if (std::is_same_v<T, struct stat>) return status;
  if (std::is_same_v<T, sockaddr>) return socket_address;
  if (std::is_same_v<T, msghdr>) return message;
  if (std::is_same_v<T, iovec>) return vectors;
  if (std::is_same_v<T, pollfd>) return poll_list;
  return std::is_same_v<T, epoll_event> ? epoll_events : address;
}

template <std::integral T>
constexpr Parameter parameter_of(T /*argument*/) noexcept {
  using enum Parameter::Kind;
  if (sizeof(T) == 8) return {std::is_signed_v<T> ? int64 : uint64};
  return {std::is_signed_v<T> ? int32 : uint32};
}
constexpr Parameter parameter_of(Fd) noexcept { return {Parameter::Kind::int32}; }
constexpr Parameter parameter_of(DirFd) noexcept { return {Parameter::Kind::directory}; }
constexpr Parameter parameter_of(Mode) noexcept { return {Parameter::Kind::mode}; }
constexpr Parameter parameter_of(Address) noexcept { return {Parameter::Kind::address}; }
constexpr Parameter parameter_of(GuestString) noexcept { return {Parameter::Kind::string}; }
template <class T>
constexpr Parameter parameter_of(GuestPtr<T>) noexcept {
  return {kind_of_pointer_to<std::remove_const_t<T>>(), !std::is_const_v<T>};
}
template <const auto& Names, class Bits>
constexpr Parameter parameter_of(Flags<Names, Bits>) noexcept {
  return {Parameter::Kind::flags, false, sizeof(Bits) == 8, Names};
}
template <const auto& Names, class Value>
constexpr Parameter parameter_of(Symbol<Names, Value>) noexcept {
  return {Parameter::Kind::symbol, false, sizeof(Value) == 8, Names};
}

}  // namespace piccolo::posix
