#include "store/model_resp.hpp"

#include <fmt/format.h>

#include <string_view>
#include <vector>

namespace piccolo::sim {
namespace {

using Command = StoreModel::Command;

std::optional<StoreValue> value_of(const store::ReplyValue& reply) {
  if (reply.type == store::ReplyValue::Type::null) return StoreValue();
  if (reply.type != store::ReplyValue::Type::bulk) return std::nullopt;
  return store_value(reply.text);
}

}  // namespace

void append_request(std::string& to, const StoreModel::Input& input) {
  const std::string first = key_name(input.group, input.first);
  const std::string last = key_name(input.group, input.last);
  const bool both = input.first != input.last;
  std::vector<std::string> words;
  switch (input.command) {
    case Command::get:
      words = {both ? "MGET" : "GET", first};
      break;
    case Command::set:
      words = {both ? "MSET" : "SET", first, to_text(input.values[input.first])};
      break;
    case Command::add:
      words = {input.amount == 1 ? "INCR" : "DECRBY", first};
      if (input.amount != 1) words.push_back(fmt::format("{}", -input.amount));
      break;
    case Command::remove:
      words = {"DEL", first};
      break;
    case Command::exists:
      words = {"EXISTS", first};
      break;
    case Command::length:
      words = {"STRLEN", first};
      break;
  }
  if (both) words.push_back(last);
  if (both && input.command == Command::set) words.push_back(to_text(input.values[input.last]));
  if (input.only == StoreModel::Only::if_new) words.emplace_back("NX");
  if (input.only == StoreModel::Only::if_existing) words.emplace_back("XX");
  if (input.gets_old) words.emplace_back("GET");
  const std::vector<std::string_view> arguments(words.begin(), words.end());
  store::append_request(to, arguments);
}

std::size_t append_grouped(std::string& to, const StoreModel::Input& input, Grouping grouping) {
  if (grouping == Grouping::transaction) {
    store::append_request(to, {"MULTI"});
    for (std::uint8_t key = 0; key < 2; ++key) {
      StoreModel::Input half = input;
      half.first = half.last = key;
      append_request(to, half);
    }
    store::append_request(to, {"EXEC"});
    return 4;
  }
  const std::string first = key_name(input.group, 0);
  const std::string last = key_name(input.group, 1);
  if (input.command == Command::get) {
    store::append_request(
        to, {"EVAL", "return {redis.call('get', KEYS[1]), redis.call('get', KEYS[2])}", "2", first,
             last});
  } else {
    store::append_request(
        to,
        {"EVAL", "redis.call('set', KEYS[1], ARGV[1]) return redis.call('set', KEYS[2], ARGV[2])",
         "2", first, last, to_text(input.values[0]), to_text(input.values[1])});
  }
  return 1;
}

std::optional<StoreModel::Output> store_output(const store::ReplyValue& reply) {
  using Kind = StoreModel::Output::Kind;
  using Type = store::ReplyValue::Type;
  const auto is_ok = [](const store::ReplyValue& of) {
    return of.type == Type::simple && of.text == "OK";
  };
  if (is_ok(reply) || (reply.items.size() == 2 && is_ok(reply.items[0]) && is_ok(reply.items[1])))
    return StoreModel::Output();
  if (reply.type == Type::integer) return StoreModel::Output{Kind::integer, {}, reply.integer};
  if (reply.type == Type::error && reply.text == "ERR value is not an integer or out of range") {
    return StoreModel::Output{.kind = Kind::not_an_integer};
  }
  if (reply.type == Type::array) {
    StoreModel::Output output{.kind = Kind::values};
    if (reply.items.size() != output.values.size()) return std::nullopt;
    for (std::size_t item = 0; item < reply.items.size(); ++item) {
      const auto value = value_of(reply.items[item]);
      if (!value) return std::nullopt;
      output.values[item] = *value;
    }
    return output;
  }
  const auto value = value_of(reply);
  if (!value) return std::nullopt;
  return StoreModel::Output{.kind = Kind::value, .values = {*value}};
}

}  // namespace piccolo::sim
