#pragma once

// Turns values into bytes and back, for caches. The bytes have no version and no fixed byte order,
// so only the build that has written them can read them.
//
// A value is a number, a struct without padding, or a string, optional, pair, vector, set or map of
// values. Both classes are called alike, so one function template can serve both directions.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace piccolo::detail {

// A container whose items are copied at once, with any padding.
template <class Container>
concept PackedAtOnce = requires(Container& items) { items.data(); } &&
                       std::is_trivially_copyable_v<typename Container::value_type>;

class Packer {
 public:
  template <class... Values>
  void operator()(const Values&... values) {
    (put(values), ...);
  }
  // For a vector whose items the caller passes next.
  template <class Vector>
  void length(const Vector& items) {
    put(std::uint64_t{items.size()});
  }

  std::string bytes;

 private:
  template <class Value>
  void put(const Value& value) {
    if constexpr (requires { value.has_value(); }) {
      put(value.has_value());
      if (value) put(*value);
    } else if constexpr (requires { value.second; }) {
      (*this)(value.first, value.second);
    } else if constexpr (PackedAtOnce<Value>) {
      length(value);
      if (!value.empty()) append(&value.front(), value.size() * sizeof value.front());
    } else if constexpr (requires { value.size(); }) {
      length(value);
      for (const auto& each : value) put(each);
    } else {
      static_assert(std::has_unique_object_representations_v<Value>);
      append(&value, sizeof value);
    }
  }
  void append(const void* from, std::size_t size) {
    bytes.append(static_cast<const char*>(from), size);
  }
};

// Accepts any bytes. After their end, all values are zero or empty. The values must be empty
// before the call, and a `string_view` points into the bytes.
class Unpacker {
 public:
  explicit Unpacker(std::string_view bytes) noexcept : rest_(bytes) {}

  template <class... Values>
  void operator()(Values&... values) {
    (get(values), ...);
  }
  template <class Vector>
  void length(Vector& items) {
    items.resize(count(1));
  }

  bool has_failed() const noexcept { return has_failed_; }
  // Whether the bytes had exactly the values that were asked for.
  bool is_complete() const noexcept { return !has_failed_ && rest_.empty(); }

 private:
  template <class Value>
  void get(Value& value) {
    if constexpr (std::is_same_v<Value, bool>) {
      value = next<std::uint8_t>() != 0;
    } else if constexpr (std::is_same_v<Value, std::string_view>) {
      value = take(count(1));
    } else if constexpr (requires { value.has_value(); }) {
      if (next<bool>()) get(value.emplace());
    } else if constexpr (requires { value.second; }) {
      (*this)(value.first, value.second);
    } else if constexpr (PackedAtOnce<Value>) {
      value.resize(count(sizeof value.front()));
      copy(value.data(), value.size() * sizeof value.front());
    } else if constexpr (requires { typename Value::mapped_type; }) {
      using Item = std::pair<typename Value::key_type, typename Value::mapped_type>;
      for (std::size_t left = count(1); left > 0; --left) value.insert(value.end(), next<Item>());
    } else if constexpr (requires { value.size(); }) {
      using Item = Value::value_type;
      for (std::size_t left = count(1); left > 0; --left) value.insert(value.end(), next<Item>());
    } else {
      value = {};
      copy(&value, sizeof value);
    }
  }
  template <class Value>
  Value next() {
    Value value{};
    get(value);
    return value;
  }
  // A length that the remaining bytes can fill, so that a wrong one allocates little.
  std::size_t count(std::size_t item_bytes) {
    std::uint64_t items = 0;
    copy(&items, sizeof items);
    has_failed_ = has_failed_ || items > rest_.size() / item_bytes;
    return has_failed_ ? 0 : items;
  }
  std::string_view take(std::size_t size) {
    has_failed_ = has_failed_ || size > rest_.size();
    const std::string_view part = rest_.substr(0, has_failed_ ? 0 : size);
    rest_.remove_prefix(part.size());
    return part;
  }
  void copy(void* to, std::size_t size) {
    const std::string_view part = take(size);
    if (!part.empty()) std::memcpy(to, part.data(), part.size());
  }

  std::string_view rest_;
  bool has_failed_ = false;
};

}  // namespace piccolo::detail
