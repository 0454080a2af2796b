#pragma once

// What clients expect of the store: some of its commands, on groups of two keys, with the replies
// of Redis. A model for `check_linearizable`; each group is checked by itself.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace piccolo::sim {

// Clients store numbers, which INCR accepts, and texts with a number in them. So a value shows
// which operation wrote it.
struct StoreValue {
  enum class Kind : std::uint8_t { missing, number, text };
  Kind kind = Kind::missing;
  std::int64_t number = 0;

  auto operator<=>(const StoreValue&) const = default;
};

// The bytes in the store. The value must not be missing.
std::string to_text(const StoreValue& value);
// Nothing if no client stores such a value.
std::optional<StoreValue> store_value(std::string_view text);

struct StoreModel {
  using State = std::array<StoreValue, 2>;

  enum class Command : std::uint8_t { get, set, add, remove, exists, length };
  enum class Only : std::uint8_t { always, if_new, if_existing };  // SET, SET NX, SET XX
  struct Input {
    Command command = Command::get;
    std::uint32_t group = 0;
    // The keys of the group that it concerns, 0 and 1. Both: MGET, MSET, DEL and EXISTS.
    std::uint8_t first = 0;
    std::uint8_t last = 0;
    Only only = Only::always;
    bool gets_old = false;    // SET GET
    State values{};           // for `set`
    std::int64_t amount = 0;  // for `add`: INCR and DECRBY

    bool operator==(const Input&) const = default;
  };
  struct Output {
    enum class Kind : std::uint8_t { ok, value, values, integer, not_an_integer };
    Kind kind = Kind::ok;
    State values{};
    std::int64_t integer = 0;

    bool operator==(const Output&) const = default;
  };

  static std::pair<State, Output> execute(State state, const Input& input);

  static std::uint32_t key(const Input& input) noexcept { return input.group; }
  static std::optional<State> step(const State& state, const Input& input,
                                   const std::optional<Output>& output);
  static bool only_observes(const Input& input, const std::optional<Output>& output) noexcept;
  static std::string describe(const Input& input, const std::optional<Output>& output);
  static std::string describe_state(const State& state);
};

// The name of a key in the store: "k7a", "k7b".
std::string key_name(std::uint32_t group, std::uint8_t key);

}  // namespace piccolo::sim
