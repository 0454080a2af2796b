#pragma once

// A row of the table of system calls: how a call is carried out, and how faithfully.

#include <sys/syscall.h>

#include <array>
#include <span>
#include <string_view>
#include <utility>

#include "calls/arguments.hpp"
#include "calls/make_call.hpp"
#include "calls/parameter.hpp"

namespace piccolo::posix {

struct Call;
using Registers = std::array<std::uint64_t, 6>;

struct Row {
  enum class Status : std::uint8_t {
    complete,  // as on Linux; tests/kernel compares it
    partial,   // the note says what it refuses, or what differs
    harmless,  // has no effect; the note says why no program can tell
    refused,   // always fails with `error`
    internal,  // made by code that the loader has added to the program
  };

  int number = 0;
  Status status = Status::refused;
  SysResult (*invoke)(const Call&, const Registers&) = nullptr;  // null if refused
  std::span<const Parameter> parameters = {};
  std::string_view note = {};  // Markdown, for the reference page
  int error = 0;
  // If it waits without a timeout, it continues after a signal handler with SA_RESTART (signal(7)).
  bool restarts = true;
  bool result_is_address = false;

  // After a signal handler, the call always fails with EINTR.
  constexpr Row never_restarted() const noexcept {
    Row row = *this;
    row.restarts = false;
    return row;
  }
  constexpr Row returns_address() const noexcept {
    Row row = *this;
    row.result_is_address = true;
    return row;
  }
};

template <auto Handler>
struct Binding;

template <class... Arguments, SysResult (*Handler)(const Call&, Arguments...)>
struct Binding<Handler> {
  static constexpr std::array<Parameter, sizeof...(Arguments)> parameters{
      parameter_of(Arguments{})...};

  static SysResult invoke(const Call& call, const Registers& registers) {
    return invoke_with(call, registers, std::index_sequence_for<Arguments...>());
  }
  template <std::size_t... Index>
  static SysResult invoke_with(const Call& call, [[maybe_unused]] const Registers& registers,
                               std::index_sequence<Index...>) {
    return Handler(call, argument_from<Arguments>(std::get<Index>(registers))...);
  }
  static constexpr Row row(int number, Row::Status status, std::string_view note = {}) noexcept {
    return {number, status, &invoke, parameters, note};
  }
};

template <auto Handler>
constexpr Row complete(int number) noexcept {
  return Binding<Handler>::row(number, Row::Status::complete);
}

template <auto Handler>
constexpr Row partial(int number, std::string_view note) noexcept {
  return Binding<Handler>::row(number, Row::Status::partial, note);
}

// The handler only checks the arguments.
template <auto Handler>
constexpr Row harmless(int number, std::string_view reason) noexcept {
  return Binding<Handler>::row(number, Row::Status::harmless, reason);
}

constexpr Row refused(int number, int error, std::string_view reason) noexcept {
  return {number, Row::Status::refused, nullptr, {}, reason, error};
}

template <auto Handler>
constexpr Row internal(int number) noexcept {
  return Binding<Handler>::row(number, Row::Status::internal);
}

// Null for a number that Linux does not have.
const Row* find_row(std::uint64_t number) noexcept;

}  // namespace piccolo::posix
