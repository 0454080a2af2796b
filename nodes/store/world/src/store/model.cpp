#include "store/model.hpp"

#include <fmt/format.h>

#include <charconv>

namespace piccolo::sim {
namespace {

using Command = StoreModel::Command;
using Input = StoreModel::Input;
using Output = StoreModel::Output;
using Keys = StoreModel::State;

// Texts have different lengths, up to this one.
constexpr std::int64_t padding_max = 200;

bool exists(const StoreValue& value) noexcept { return value.kind != StoreValue::Kind::missing; }

Output integer(std::int64_t value) {
  return {.kind = Output::Kind::integer, .values = {}, .integer = value};
}

Output value(const StoreValue& value) { return {.kind = Output::Kind::value, .values = {value}}; }

std::int64_t existing(const Keys& state, const Input& input) noexcept {
  std::int64_t count = 0;
  for (std::size_t key = input.first; key <= input.last; ++key) count += exists(state[key]) ? 1 : 0;
  return count;
}

Output get(const Keys& state, const Input& input) {
  if (input.first == input.last) return value(state[input.first]);
  return {.kind = Output::Kind::values, .values = state};
}

Output set(Keys& state, const Input& input) {
  const StoreValue old = state[input.first];
  const bool sets = input.only == StoreModel::Only::always ||
                    exists(old) == (input.only == StoreModel::Only::if_existing);
  for (std::size_t key = input.first; sets && key <= input.last; ++key) {
    state[key] = input.values[key];
  }
  if (input.gets_old) return value(old);
  return sets ? Output() : value(StoreValue());
}

Output add(StoreValue& to, std::int64_t amount) {
  if (to.kind == StoreValue::Kind::text) return {.kind = Output::Kind::not_an_integer};
  to = {StoreValue::Kind::number, to.number + amount};
  return integer(to.number);
}

Output remove(Keys& state, const Input& input) {
  const std::int64_t removed = existing(state, input);
  for (std::size_t key = input.first; key <= input.last; ++key) state[key] = StoreValue();
  return integer(removed);
}

std::int64_t length(const StoreValue& value) {
  return exists(value) ? static_cast<std::int64_t>(to_text(value).size()) : 0;
}

std::string words(const StoreValue& value) {
  if (!exists(value)) return "nothing";
  return fmt::format("{}{}", value.kind == StoreValue::Kind::text ? "t" : "", value.number);
}

std::string words(const Input& input) {
  const bool both = input.first != input.last;
  std::string keys = key_name(input.group, input.first);
  if (both) keys += " " + key_name(input.group, input.last);
  switch (input.command) {
    case Command::get:
      return (both ? "MGET " : "GET ") + keys;
    case Command::set:
      if (both)
        return fmt::format("MSET {} {} {}", keys, words(input.values[0]), words(input.values[1]));
      return fmt::format("SET {} {}{}{}", keys, words(input.values[input.first]),
                         input.only == StoreModel::Only::always   ? ""
                         : input.only == StoreModel::Only::if_new ? " NX"
                                                                  : " XX",
                         input.gets_old ? " GET" : "");
    case Command::add:
      return fmt::format("INCRBY {} {}", keys, input.amount);
    case Command::remove:
      return "DEL " + keys;
    case Command::exists:
      return "EXISTS " + keys;
    case Command::length:
      return "STRLEN " + keys;
  }
  return {};
}

std::string words(const Output& output) {
  switch (output.kind) {
    case Output::Kind::ok:
      return "OK";
    case Output::Kind::value:
      return words(output.values[0]);
    case Output::Kind::values:
      return StoreModel::describe_state(output.values);
    case Output::Kind::integer:
      return fmt::format("{}", output.integer);
    case Output::Kind::not_an_integer:
      return "not an integer";
  }
  return {};
}

}  // namespace

std::string to_text(const StoreValue& value) {
  std::string text = fmt::format("{}", value.number);
  if (value.kind == StoreValue::Kind::number) return text;
  return "t" + text + std::string(static_cast<std::size_t>(value.number % padding_max), '.');
}

std::optional<StoreValue> store_value(std::string_view text) {
  const bool is_text = text.starts_with('t');
  StoreValue value{is_text ? StoreValue::Kind::text : StoreValue::Kind::number};
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + (is_text ? 1 : 0), end, value.number);
  if (parsed.ec != std::errc() || (is_text && value.number < 0)) return std::nullopt;
  if (to_text(value) != text) return std::nullopt;
  return value;
}

std::string key_name(std::uint32_t group, std::uint8_t key) {
  return fmt::format("k{}{}", group, key == 0 ? 'a' : 'b');
}

std::pair<Keys, Output> StoreModel::execute(Keys state, const Input& input) {
  Output output;
  switch (input.command) {
    case Command::get:
      output = get(state, input);
      break;
    case Command::set:
      output = set(state, input);
      break;
    case Command::add:
      output = add(state[input.first], input.amount);
      break;
    case Command::remove:
      output = remove(state, input);
      break;
    case Command::exists:
      output = integer(existing(state, input));
      break;
    case Command::length:
      output = integer(length(state[input.first]));
      break;
  }
  return {state, output};
}

std::optional<Keys> StoreModel::step(const Keys& state, const Input& input,
                                     const std::optional<Output>& output) {
  const auto [after, expected] = execute(state, input);
  if (output && *output != expected) return std::nullopt;
  return after;
}

bool StoreModel::only_observes(const Input& input, const std::optional<Output>& output) noexcept {
  switch (input.command) {
    case Command::get:
    case Command::exists:
    case Command::length:
      return true;
    case Command::set: {
      if (!output || output->kind != Output::Kind::value) return false;
      const bool found = exists(output->values[0]);
      if (input.only == Only::if_new) return !input.gets_old || found;
      return input.only == Only::if_existing && !found;
    }
    case Command::add:
      return output && output->kind == Output::Kind::not_an_integer;
    case Command::remove:
      return output && output->integer == 0;
  }
  return false;
}

std::string StoreModel::describe(const Input& input, const std::optional<Output>& output) {
  return words(input) + " -> " + (output ? words(*output) : "?");
}

std::string StoreModel::describe_state(const Keys& state) {
  return fmt::format("{}, {}", words(state[0]), words(state[1]));
}

}  // namespace piccolo::sim
