#pragma once

// Turns messages into bytes and back. The bytes are the same on all machines and in all releases,
// so they can be stored too: docs/reference/rpc-protocol.md.
//
//   struct Put {
//     std::string key, value;
//     auto fields() { return std::tie(key, value); }
//   };
//
// A message, and each of its fields, is one of these: `bool`, an integer, an enum, `float`,
// `double`, a duration or time point, `std::string`; an optional, unique_ptr, variant, expected,
// pair, tuple, array, vector, deque, list, queue, stack, priority_queue, set or map of such types;
// or a struct with `fields()`. It needs a default constructor, and is nested at most 100 deep; each
// struct and each container counts as a level.
//
// Logs and reports show the names of the fields if the struct has one name for each of them:
//
//   static constexpr std::array field_names{"key", "value"};
//
// A `field_names` of any other form, such as a data member, is ignored.
//
// Fields are matched by position, so add new ones at the end. A decoder skips those that it does
// not know, and leaves those that are missing at their defaults.

#include <bit>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <expected>
#include <limits>
#include <memory>
#include <optional>
#include <ranges>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "piccolo/core/result.hpp"
#include "piccolo/rpc/detail/cbor.hpp"
#include "piccolo/rpc/detail/decode_budget.hpp"

namespace piccolo::rpc {
namespace detail {

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool is_a<Template<Arguments...>, Template> = true;

template <class T>
concept HasFields = requires(T& value) { value.fields(); };
template <class T>
concept TupleLike = requires { std::tuple_size<T>::value; };
template <class T>
concept Container = std::ranges::sized_range<T> && requires(T& items, typename T::value_type item) {
  items.insert(items.end(), std::move(item));
};
template <class T>
concept Map = Container<T> && requires { typename T::mapped_type; };
template <class T>
concept Bytes = Container<T> && std::ranges::contiguous_range<T> &&
                (std::same_as<typename T::value_type, char> ||
                 std::same_as<typename T::value_type, unsigned char> ||
                 std::same_as<typename T::value_type, std::byte>);

// A pointer to a base class would lose the rest of its object.
template <class T>
concept Box = std::same_as<T, std::unique_ptr<typename T::element_type>> &&
              !std::is_polymorphic_v<typename T::element_type>;
template <class T>
concept Adapter = !Container<T> && requires(T& items) {
  typename T::container_type;
  items.pop();
};

// The container of a queue, stack or priority queue.
template <class T>
auto& items_of(T& adapter) noexcept {
  struct Access : std::remove_const_t<T> {
    static auto& of(T& whole) noexcept { return whole.*&Access::c; }
  };
  return Access::of(adapter);
}

template <class Tuple>
inline constexpr bool has_only_references = false;
template <class... Fields>
inline constexpr bool has_only_references<std::tuple<Fields&...>> =
    (!std::is_const_v<Fields> && ...);

// `fields()` only ties the members, so it is safe to call for a constant.
template <HasFields T>
auto fields_of(const T& value) {
  auto& same = const_cast<T&>(value);  // NOLINT(cppcoreguidelines-pro-type-const-cast)
  if constexpr (has_only_references<decltype(same.fields())>) {
    return same.fields();
  } else {
    static_assert(sizeof(T) == 0,
                  "`fields()` must return references that can be assigned to: write "
                  "`auto fields() { return std::tie(a, b); }`, without `const`");
    return std::tuple<>();
  }
}

class TooDeep final : public std::invalid_argument {
 public:
  TooDeep()
      : invalid_argument(
            "rpc::Codec: the message has more than 100 levels of structs and containers, and could "
            "not be decoded; flatten it, for example into a vector with indexes") {}
};

// `depth` is counted as in `get`.
template <class T>
void put(std::string& out, const T& value, unsigned depth);

// Like a variant of the value and the error.
template <class T>
void put_expected(std::string& out, const T& value, unsigned depth) {
  if (!value) return detail::put(out, std::forward_as_tuple(1U, value.error()), depth);
  if constexpr (std::is_void_v<typename T::value_type>) {
    detail::put(out, std::tuple(0U, std::monostate()), depth);
  } else {
    detail::put(out, std::forward_as_tuple(0U, *value), depth);
  }
}

template <class T>
void put(std::string& out, const T& value, unsigned depth) {
  if (is_too_deep(depth)) throw TooDeep();
  if constexpr (HasFields<T>) {
    detail::put(out, detail::fields_of(value), depth);
  } else if constexpr (std::same_as<T, bool>) {
    put_head(out, Major::simple, value ? simple_true : simple_false);
  } else if constexpr (std::same_as<T, char>) {  // its sign differs between machines
    put_head(out, Major::number, static_cast<unsigned char>(value));
  } else if constexpr (std::unsigned_integral<T> && sizeof(T) <= sizeof(std::uint64_t)) {
    put_head(out, Major::number, value);
  } else if constexpr (std::signed_integral<T> && sizeof(T) <= sizeof(std::uint64_t)) {
    const auto bits = static_cast<std::uint64_t>(std::int64_t{value});
    put_head(out, value < 0 ? Major::negative : Major::number, value < 0 ? ~bits : bits);
  } else if constexpr (std::is_enum_v<T>) {
    detail::put(out, std::to_underlying(value), depth);
  } else if constexpr (std::same_as<T, float> || std::same_as<T, double>) {
    put_head(out, Major::real, std::bit_cast<std::uint64_t>(static_cast<double>(value)));
  } else if constexpr (is_a<T, std::chrono::duration>) {
    detail::put(out, value.count(), depth);
  } else if constexpr (is_a<T, std::chrono::time_point>) {
    detail::put(out, value.time_since_epoch(), depth);
  } else if constexpr (Bytes<T>) {
    put_head(out, Major::bytes, value.size());
    // The spare bytes save a copy if small fields or the header of a stream's message are added.
    constexpr std::size_t large_bytes = 4096, spare_bytes = 128;
    if (value.size() >= large_bytes) out.reserve(out.size() + value.size() + spare_bytes);
    out += std::string_view(reinterpret_cast<const char*>(value.data()), value.size());
  } else if constexpr (std::same_as<T, std::monostate>) {
    put_head(out, Major::simple, simple_null);
  } else if constexpr (is_a<T, std::optional> || Box<T>) {
    put_head(out, Major::array, value ? 1 : 0);
    if (value) detail::put(out, *value, depth + 1);
  } else if constexpr (is_a<T, std::expected>) {
    detail::put_expected(out, value, depth);
  } else if constexpr (Adapter<T>) {
    detail::put(out, detail::items_of(value), depth);
  } else if constexpr (is_a<T, std::variant>) {
    std::visit(
        [&](const auto& each) {
          detail::put(out, std::forward_as_tuple(value.index(), each), depth);
        },
        value);
  } else if constexpr (TupleLike<T>) {
    put_head(out, Major::array, std::tuple_size_v<T>);
    std::apply([&](const auto&... each) { (detail::put(out, each, depth + 1), ...); }, value);
  } else if constexpr (Map<T>) {
    put_head(out, Major::map, value.size());
    for (const auto& [key, item] : value) {
      detail::put(out, key, depth + 1);
      detail::put(out, item, depth + 1);
    }
  } else if constexpr (Container<T>) {
    put_head(out, Major::array, value.size());
    for (const typename T::value_type& item : value) detail::put(out, item, depth + 1);
  } else {
    static_assert(sizeof(T) == 0,
                  "piccolo::rpc cannot encode this type: give it `auto fields() { return "
                  "std::tie(a, b); }`, or specialise rpc::Codec for the message");
  }
}

// Returns false if the item does not fit the type. `put` has reported types that have no encoding.
template <class T>
bool get(CborReader& in, T& value, unsigned depth);

template <class T>
bool get_number(const Head& head, T& value) noexcept {
  using Limits = std::numeric_limits<std::conditional_t<std::same_as<T, char>, unsigned char, T>>;
  const bool is_negative = head.major == Major::negative && Limits::is_signed;
  value = static_cast<T>(is_negative ? ~head.argument : head.argument);
  return (is_negative || head.major == Major::number) &&
         head.argument <= static_cast<std::uint64_t>(Limits::max());
}

template <std::size_t Index = 0, class Variant>
bool get_alternative(CborReader& in, std::size_t index, Variant& value, unsigned depth) {
  if constexpr (Index < std::variant_size_v<Variant>) {
    if (index == Index) return detail::get(in, value.template emplace<Index>(), depth);
    return detail::get_alternative<Index + 1>(in, index, value, depth);
  } else {
    return false;
  }
}

template <class T>
bool get_expected(CborReader& in, T& value, unsigned depth) {
  unsigned index = 0;
  if (!detail::get(in, index, depth) || index > 1) return false;
  if (index == 1) {
    value = std::unexpected(typename T::error_type());
    return detail::get(in, value.error(), depth);
  }
  value = T();
  if constexpr (std::is_void_v<typename T::value_type>) {
    std::monostate nothing;
    return detail::get(in, nothing, depth);
  } else {
    return detail::get(in, *value, depth);
  }
}

template <class T>
bool get_boxed(CborReader& in, std::unique_ptr<T>& box, unsigned depth) {
  DecodeBudget* const budget = DecodeBudget::current();
  if (budget != nullptr && !budget->charge(sizeof(T))) return false;
  box = std::make_unique<T>();
  return detail::get(in, *box, depth);
}

// Empties a container for so many items. Returns false if they exceed the budget.
template <class T>
bool prepare_items(T& items, std::size_t count) {
  items.clear();
  DecodeBudget* const budget = DecodeBudget::current();
  if (budget == nullptr) return true;
  constexpr std::size_t node_bytes = std::ranges::random_access_range<T> ? 0 : 4 * sizeof(void*);
  // Even an empty std::deque has a block of 512 bytes, and a table of blocks.
  constexpr bool is_deque = node_bytes == 0 && requires { items.pop_front(); };
  constexpr std::size_t fixed_bytes = is_deque ? 512 + 8 * sizeof(void*) : 0;
  if (!budget->charge(fixed_bytes + count * (sizeof(typename T::value_type) + node_bytes)))
    return false;
  if constexpr (std::ranges::contiguous_range<T> && requires { items.reserve(count); }) {
    if (budget->is_modest()) items.reserve(count);
  }
  return true;
}

// The items of an array or map.
template <class T>
bool get_items(CborReader& in, std::uint64_t left, T& value, unsigned depth) {
  if constexpr (is_a<T, std::optional>) {
    value.reset();
    return left == 0 || (left == 1 && detail::get(in, value.emplace(), depth));
  } else if constexpr (Box<T>) {
    value.reset();
    return left == 0 || (left == 1 && detail::get_boxed(in, value, depth));
  } else if constexpr (is_a<T, std::expected>) {
    return left == 2 && detail::get_expected(in, value, depth);
  } else if constexpr (is_a<T, std::variant>) {
    std::size_t index = 0;
    return left == 2 && detail::get(in, index, depth) &&
           detail::get_alternative(in, index, value, depth);
  } else if constexpr (TupleLike<T>) {
    [[maybe_unused]] const auto next = [&](auto& field) {
      if (left == 0) {
        DecodeBudget* const budget = DecodeBudget::current();
        return budget == nullptr || budget->charge_missing_field(sizeof(decltype(field)));
      }
      --left;
      return detail::get(in, field, depth);
    };
    return std::apply([&](auto&... each) { return (next(each) && ...); }, value) && in.skip(left);
  } else if constexpr (Map<T>) {
    if (!detail::prepare_items(value, left)) return false;
    for (; left > 0; --left) {
      // Clang can deny a pair its default constructor if a nested struct has default values.
      std::pair<typename T::key_type, typename T::mapped_type> item(std::piecewise_construct,
                                                                    std::tuple<>{}, std::tuple<>{});
      if (!detail::get_items(in, 2, item, depth)) return false;
      value.insert(value.end(), std::move(item));
    }
  } else if constexpr (Container<T>) {
    if (!detail::prepare_items(value, left)) return false;
    for (; left > 0; --left) {
      typename T::value_type item{};
      if (!detail::get(in, item, depth)) return false;
      value.insert(value.end(), std::move(item));
    }
  }
  return true;
}

template <class T>
bool get(CborReader& in, T& value, unsigned depth) {
  if constexpr (HasFields<T>) {
    auto fields = detail::fields_of(value);
    return detail::get(in, fields, depth);
  } else if constexpr (Adapter<T>) {
    // Pushing the items of a heap in their order moves none of them, and repairs any other order.
    typename T::container_type items;
    const bool is_read = detail::get(in, items, depth);
    detail::items_of(value).clear();
    // For a moment, the items exist twice.
    DecodeBudget* const budget = DecodeBudget::current();
    if (budget != nullptr && !budget->charge(items.size() * sizeof(typename T::value_type)))
      return false;
    for (auto&& item : items) value.push(std::move(item));
    return is_read;
  } else if constexpr (std::is_enum_v<T>) {
    std::underlying_type_t<T> number{};
    const bool is_read = detail::get(in, number, depth);
    value = static_cast<T>(number);
    return is_read;
  } else if constexpr (is_a<T, std::chrono::duration> || is_a<T, std::chrono::time_point>) {
    typename T::rep count{};
    const bool is_read = detail::get(in, count, depth);
    value = T(std::chrono::duration<typename T::rep, typename T::period>(count));
    return is_read;
  } else {
    const std::optional<Head> head = in.head();
    if (!head || is_too_deep(depth)) return false;
    if constexpr (std::same_as<T, bool>) {
      value = head->argument == simple_true;
      return head->major == Major::simple && head->argument != simple_null;
    } else if constexpr (std::integral<T>) {
      return detail::get_number(*head, value);
    } else if constexpr (std::floating_point<T>) {
      value = static_cast<T>(std::bit_cast<double>(head->argument));
      return head->major == Major::real;
    } else if constexpr (Bytes<T>) {
      if (!head->is_string()) return false;
      const auto* const first =
          reinterpret_cast<const T::value_type*>(in.take(head->argument).data());
      value.assign(first, first + head->argument);
      return true;
    } else if constexpr (std::same_as<T, std::monostate>) {
      return head->major == Major::simple && head->argument == simple_null;
    } else {
      return head->major == (Map<T> ? Major::map : Major::array) &&
             detail::get_items(in, head->argument, value, depth + 1);
    }
  }
}

}  // namespace detail

// Turns a message into bytes and back.
// Specialise it for messages with another encoding, such as Protocol Buffers.
template <class Message>
struct Codec {
  // Throws std::invalid_argument if the message is nested too deeply.
  static std::string encode(const Message& message) {
    std::string bytes;
    detail::put(bytes, message, 0);
    return bytes;
  }
  // Accepts any bytes. Fails with `bad_message` if they are not such a message.
  static Result<Message> decode(std::string_view bytes) {
    detail::CborReader reader(bytes);
    Result<Message> message(std::in_place);
    if (!detail::get(reader, *message, 0) || !reader.is_at_end())
      return failure(std::errc::bad_message);
    return message;
  }
  static Result<Message> decode(std::span<const std::byte> bytes) {
    return decode(std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
  }
};

}  // namespace piccolo::rpc
