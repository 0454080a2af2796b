#pragma once

// What a type or a value consists of, as far as its encoding goes.

#include <algorithm>
#include <expected>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "piccolo/rpc/codec.hpp"

namespace piccolo::replication::detail {

struct Makeup {
  bool has_hash_table = false;
  bool is_deep = false;     // the search has given up, as it does for a recursive type
  bool has_struct = false;  // or a tuple: a later version can add fields to it
};

template <class T, int Depth = 24>
consteval Makeup makeup_of();

// Clang repeats each call of a function, and would reach its limit of steps for a recursive type.
template <class T, int Depth>
inline constexpr Makeup known_makeup = detail::makeup_of<std::remove_cvref_t<T>, Depth>();

template <int Depth, template <class...> class List, class... Parts>
consteval Makeup makeup_of_parts(std::type_identity<List<Parts...>>) {
  return {(known_makeup<Parts, Depth>.has_hash_table || ...),
          (known_makeup<Parts, Depth>.is_deep || ...),
          rpc::detail::is_a<List<Parts...>, std::tuple> ||
              (known_makeup<Parts, Depth>.has_struct || ...)};
}

template <class T, int Depth>
consteval Makeup makeup_of() {
  using rpc::detail::is_a;
  if constexpr (requires { typename T::hasher; }) {
    return {.has_hash_table = true};
  } else if constexpr (Depth == 0) {
    return {.is_deep = true, .has_struct = true};
  } else if constexpr (rpc::detail::HasFields<T>) {
    return detail::makeup_of<decltype(std::declval<T&>().fields()), Depth - 1>();
  } else if constexpr (is_a<T, std::tuple> || is_a<T, std::variant> || is_a<T, std::pair> ||
                       is_a<T, std::expected>) {
    return detail::makeup_of_parts<Depth - 1>(std::type_identity<T>());
  } else if constexpr (rpc::detail::Box<T>) {
    return detail::makeup_of<typename T::element_type, Depth - 1>();
  } else if constexpr (requires { typename T::value_type; }) {
    return detail::makeup_of<typename T::value_type, Depth - 1>();
  } else {
    return {};
  }
}

// False if some struct of the type does not occur in this value, because a container is empty or a
// variant has another alternative. The encoding then does not tell which fields that struct has.
template <class T>
bool shows_all_structs(const T& value) {
  using rpc::detail::is_a;
  [[maybe_unused]] const auto shows_all = [](const auto& part) {
    return detail::shows_all_structs(part);
  };
  if constexpr (!makeup_of<T>().has_struct) {
    return true;
  } else if constexpr (rpc::detail::HasFields<T>) {
    return shows_all(rpc::detail::fields_of(value));
  } else if constexpr (is_a<T, std::tuple> || is_a<T, std::pair>) {
    return std::apply([&](const auto&... each) { return (shows_all(each) && ...); }, value);
  } else if constexpr (is_a<T, std::optional> || rpc::detail::Box<T>) {
    return value && shows_all(*value);
  } else if constexpr (std::ranges::range<const T>) {
    return std::any_of(std::begin(value), std::end(value), shows_all);
  } else {
    return false;
  }
}

}  // namespace piccolo::replication::detail
