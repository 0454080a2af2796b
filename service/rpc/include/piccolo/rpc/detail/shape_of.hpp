#pragma once

// Derives the shapes of message_shapes.hpp from the types of messages. It mirrors `put` in
// codec.hpp.

#include <array>
#include <concepts>
#include <cstddef>
#include <iterator>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "piccolo/rpc/codec.hpp"
#include "piccolo/rpc/detail/message_shapes.hpp"

namespace piccolo::rpc::detail {

template <class T>
Part part_of(std::size_t index, std::uint64_t tag);

template <class T>
constexpr Shape shape_of() noexcept {
  if constexpr (std::is_class_v<std::remove_cvref_t<T>>) {
    return &part_of<std::remove_cvref_t<T>>;
  } else {
    return nullptr;
  }
}

template <class... T>
Part nth_part(std::uint64_t index) noexcept {
  const std::array<Shape, sizeof...(T)> shapes{detail::shape_of<T>()...};
  return {.shape = index < shapes.size() ? shapes.at(index) : nullptr};
}

template <class Tuple, std::size_t... Index>
Part element_part(std::size_t index, std::index_sequence<Index...> /*all*/) noexcept {
  return nth_part<std::tuple_element_t<Index, Tuple>...>(index);
}

template <class... T>
Part alternative_part(std::uint64_t tag, std::type_identity<std::variant<T...>> /*of*/) noexcept {
  return nth_part<T...>(tag);
}

// Reads each name, so a call is only a constant expression if all the names are constants.
template <class Names>
  requires requires(const Names& names) {
    { std::size(names) } -> std::same_as<std::size_t>;
    { names[std::size_t()] } -> std::convertible_to<std::string_view>;
  }
constexpr std::size_t count_names(const Names& names) {
  for (std::size_t index = 0; index < std::size(names); ++index) {
    const std::string_view name = names[index];
    static_cast<void>(name);
  }
  return std::size(names);
}

// A user's type may have a `field_names` with another meaning, which must not be an error. The
// address of a non-static member is no pointer, and a template argument that is not constant only
// fails the requirement.
template <class T, class Fields>
concept NamesItsFields = std::is_pointer_v<decltype(&T::field_names)> && requires {
  typename std::enable_if_t<detail::count_names(T::field_names) == std::tuple_size_v<Fields>>;
};

template <class T>
using FieldsOf = std::remove_cvref_t<decltype(std::declval<T&>().fields())>;

// A type with its own `Codec` can look like one of these cases without being one, so each case
// checks for all that it uses.
template <class T>
Part part_of([[maybe_unused]] std::size_t index, [[maybe_unused]] std::uint64_t tag) {
  if constexpr (requires { requires is_a<FieldsOf<T>, std::tuple>; }) {
    Part part = detail::part_of<FieldsOf<T>>(index, tag);
    if constexpr (NamesItsFields<T, FieldsOf<T>>) {
      if (index < std::size(T::field_names)) part.name = T::field_names[index];
    }
    return part;
  } else if constexpr (is_a<T, std::variant>) {
    return index == 1 ? detail::alternative_part(tag, std::type_identity<T>()) : Part();
  } else if constexpr (is_a<T, std::expected>) {
    return index == 1 ? nth_part<typename T::value_type, typename T::error_type>(tag) : Part();
  } else if constexpr (Box<T>) {
    return nth_part<typename T::element_type>(0);
  } else if constexpr (Adapter<T>) {
    return detail::part_of<typename T::container_type>(index, tag);
  } else if constexpr (Map<T> && requires { typename T::key_type; }) {
    return nth_part<typename T::key_type, typename T::mapped_type>(index % 2);
  } else if constexpr (is_a<T, std::optional> || Container<T> ||
                       (TupleLike<T> && std::ranges::range<T> &&
                        requires { typename T::value_type; })) {
    return nth_part<typename T::value_type>(0);
  } else if constexpr (is_a<T, std::tuple> || is_a<T, std::pair>) {
    return element_part<T>(index, std::make_index_sequence<std::tuple_size_v<T>>());
  } else {
    return {};
  }
}

// Taking the address of this variable registers the request.
template <class Request, class FromClient, class FromServer>
inline const bool is_registered = register_request(  // NOLINT(cert-err58-cpp)
    Request::name, {shape_of<Request>(), shape_of<FromClient>(), shape_of<FromServer>()});

}  // namespace piccolo::rpc::detail
