#pragma once

// Lets a log line and `Probes::publish` take error codes and enums, which fmt rejects.
//
// Piccolo does not specialise `fmt::formatter` for these types, because a program may do that
// itself. It converts such an argument instead, and only if the program has no formatter for it.

#include <fmt/core.h>

#include <concepts>
#include <system_error>
#include <type_traits>
#include <utility>

namespace piccolo::detail {

// An error that is printed with `error_name`.
struct PrintedError {
  std::error_code code;
};

#ifdef FMT_DEPRECATED_OSTREAM  // fmt 9 then uses `operator<<`, but does not admit it
template <class T>
concept LacksFormatter = false;
#else
template <class T>
concept LacksFormatter =
    (std::is_enum_v<T> || std::same_as<T, std::error_code>) && !fmt::is_formattable<T>::value;
#endif

template <LacksFormatter T>
auto converted_for_printing(T value) noexcept {
  if constexpr (std::convertible_to<T, std::error_code>) {
    return PrintedError{value};
  } else if constexpr (std::same_as<T, std::errc>) {
    return PrintedError{std::make_error_code(value)};
  } else {
    return +std::to_underlying(value);  // the plus turns a `char` into a number
  }
}

// `type` is what fmt receives for an argument of type `Argument`, and `of` converts the argument.
template <class Argument>
struct Printable {
  using type = Argument;
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): callers pass their own parameters
  static Argument& of(Argument& value) noexcept { return value; }
};
template <class Argument>
  requires LacksFormatter<std::remove_cvref_t<Argument>>
struct Printable<Argument> {
  using type = decltype(detail::converted_for_printing(std::declval<Argument>()));
  static type of(Argument& value) noexcept { return detail::converted_for_printing(value); }
};

template <class... Arguments>
using FormatString = fmt::format_string<typename Printable<Arguments>::type...>;

}  // namespace piccolo::detail

template <>
struct fmt::formatter<piccolo::detail::PrintedError> : fmt::formatter<fmt::string_view> {
  auto format(const piccolo::detail::PrintedError& error, fmt::format_context& context) const
      -> fmt::format_context::iterator;
};
