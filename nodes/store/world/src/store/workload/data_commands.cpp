#include "store/workload/data_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <string_view>

#include "store/reference/reference_scripts.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t hot_keys = 4;

template <std::size_t Count>
const char* draw_word(const std::array<const char*, Count>& words, Draws& draws) {
  return words[draws.below(Count)];
}

// Begins with its number, so it shows which write it comes from.
std::string text_value(StoreWorkload& workload, std::size_t bytes) {
  using namespace std::string_view_literals;
  constexpr std::string_view filling = "it's\a\b\r\n*1\r\n$\0\xff \t\"'\\x41defghijklm"sv;
  std::string text = fmt::format("v{}:", ++workload.values);
  while (text.size() < bytes) text += filling.substr(0, bytes - text.size());
  return text;
}

std::string draw_value(StoreWorkload& workload, Draws& draws) {
  // At the limits of numbers, and of the lengths that one byte encodes.
  constexpr std::array edges{"",
                             "0",
                             "-0",
                             "007",
                             "+1",
                             " 1",
                             "1 ",
                             "1.0",
                             "-1",
                             "9223372036854775806",
                             "9223372036854775807",
                             "9223372036854775808",
                             "-9223372036854775807",
                             "-9223372036854775808"};
  switch (draws.below(8)) {
    case 0:
      return edges[draws.below(edges.size())];
    case 1:
      return text_value(workload, draws.between(126, 129));
    case 2:
      return text_value(workload, draws.below(400));
    case 3:
      return text_value(workload, 8);
    default:
      return std::to_string(1000 * ++workload.values);
  }
}

CommandWords draw_large_write(StoreWorkload& workload, Draws& draws) {
  if (draws.chance(1, 5)) {
    CommandWords words{draws.chance(3, 4) ? "MSET" : "DEL"};
    for (std::size_t key = draws.below(100); key < 640; ++key) {
      words.push_back(fmt::format("key:{}", key));
      if (words[0] == "MSET") words.push_back(std::to_string(++workload.values));
    }
    workload.large_bytes -= std::min(workload.large_bytes, 30 * words.size());
    return words;
  }
  const std::size_t bytes = draws.chance(1, 3)
                                ? draws.between(16'340, 16'400)
                                : draws.between(workload.large_bytes / 2, workload.large_bytes);
  workload.large_bytes -= std::min(workload.large_bytes, bytes);
  // Not a hot key: each read of it is large, too.
  const std::string& key = workload.keys[workload.keys.size() - 1 - draws.below(3)];
  return {"SET", key, text_value(workload, bytes)};
}

CommandWords draw_set(StoreWorkload& workload, Draws& draws) {
  CommandWords words{"SET", draw_key(workload, draws)};
  words.push_back(draw_value(workload, draws));
  if (draws.chance(1, 3)) words.emplace_back(draws.chance(1, 2) ? "NX" : "XX");
  if (draws.chance(1, 4)) words.insert(draws.chance(1, 2) ? words.begin() + 3 : words.end(), "GET");
  return words;
}

CommandWords draw_addition(const StoreWorkload& workload, Draws& draws) {
  CommandWords words{draws.chance(1, 2) ? "INCR" : "DECR"};
  words.push_back(draw_key(workload, draws));
  if (draws.chance(1, 2)) return words;
  words[0] += "BY";
  constexpr std::array edges{"0", "9223372036854775807", "-9223372036854775807", "4294967296"};
  const std::int64_t amount = static_cast<std::int64_t>(draws.below(200)) - 100;
  words.push_back(draws.chance(1, 6) ? edges[draws.below(edges.size())] : std::to_string(amount));
  return words;
}

CommandWords draw_flush(Draws& draws) {
  CommandWords words{draws.chance(1, 2) ? "FLUSHDB" : "FLUSHALL"};
  if (draws.chance(1, 2)) words.emplace_back(draws.chance(1, 2) ? "SYNC" : "ASYNC");
  return words;
}

// Often the one that the key has.
std::string draw_compared(StoreWorkload& workload, Draws& draws, const std::string& key) {
  const ReferenceData::Item* const item = workload.data.find(key, workload.data.entry());
  const bool fits = item != nullptr && item->type == "string" && item->value.size() > 3 &&
                    item->value.size() < 200;
  return fits && draws.chance(2, 3) ? item->value : draw_value(workload, draws);
}

CommandWords draw_edit(StoreWorkload& workload, Draws& draws) {
  constexpr std::array names{"SET",    "SET",      "DELEX",  "DELEX",      "SETNX",    "MSETNX",
                             "GETSET", "GETDEL",   "UNLINK", "APPEND",     "SETRANGE", "SETBIT",
                             "RENAME", "RENAMENX", "COPY",   "INCRBYFLOAT"};
  const std::string name = draw_word(names, draws);
  const std::string& key = draw_key(workload, draws);
  const std::string value = draw_value(workload, draws);
  const std::string number = std::to_string(draws.below(40));
  if (name == "INCRBYFLOAT") return {name, "float", number};
  if (name == "SETRANGE") return {name, key, number, value};
  if (name == "SETBIT") return {name, key, number, draws.chance(1, 2) ? "0" : "1"};
  if (name == "GETDEL" || name == "UNLINK") return {name, key};
  if (name == "MSETNX") return {name, key, value, draw_key(workload, draws), value};
  if (name.starts_with("RENAME") || name == "COPY") {
    const std::string& from = workload.keys[draws.below(hot_keys)];  // never a large value
    CommandWords words{name, from, key == from ? "key:0" : key};
    if (name == "COPY" && draws.chance(1, 2)) words.emplace_back("REPLACE");
    return words;
  }
  if (name != "SET" && name != "DELEX") return {name, key, value};
  CommandWords words{name, key};
  if (name == "SET") words.push_back(value);
  if (name == "DELEX" && draws.chance(1, 4)) return words;
  words.emplace_back(draws.chance(3, 4) ? "IFEQ" : "IFNE");
  words.push_back(draw_compared(workload, draws, key));
  if (name == "SET" && draws.chance(1, 4)) words.emplace_back("GET");
  return words;
}

// In milliseconds: between a round trip and several failovers.
std::int64_t draw_life(Draws& draws) {
  constexpr std::array<std::uint64_t, 4> longest{10, 200, 1000, 3000};
  const std::uint64_t most = longest[draws.below(longest.size())];
  return static_cast<std::int64_t>(draws.between(1, most));
}

// For EX, PX, EXAT or PXAT.
std::string draw_time(const StoreWorkload& workload, Draws& draws, std::string_view form,
                      bool may_have_passed) {
  const World& world = workload.sim.world();
  std::int64_t ms = draw_life(draws);
  if (may_have_passed && draws.chance(1, 8)) ms = -ms;
  if (form.ends_with("AT")) {
    ms += (world.wall_start().time_since_epoch() + world.now().time_since_epoch()) /
          std::chrono::milliseconds(1);
  }
  return std::to_string(form.starts_with('P') ? ms : (ms + 999) / 1000);
}

CommandWords draw_expiry(StoreWorkload& workload, Draws& draws, WritePlace place) {
  constexpr std::array names{"SET",    "SET",     "SET",      "SET",       "SETEX", "PSETEX",
                             "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "GETEX", "PERSIST"};
  const std::string name = draw_word(names, draws);
  const std::string& key = draw_key(workload, draws);
  if (name == "PERSIST") return {name, key};
  if (name.ends_with("SETEX")) {
    const std::string time = draw_time(workload, draws, name[0] == 'P' ? "PX" : "EX", false);
    return {name, key, time, draw_value(workload, draws)};
  }
  if (name.contains("EXPIRE")) {
    CommandWords words{name, key, draw_time(workload, draws, name, true)};
    if (draws.chance(1, 2))
      words.emplace_back(draw_word(std::array{"NX", "XX", "GT", "LT"}, draws));
    return words;
  }
  CommandWords words = name == "SET" ? draw_set(workload, draws) : CommandWords{name, key};
  if (draws.chance(1, 6)) {
    words.emplace_back(name == "SET" ? "KEEPTTL" : "PERSIST");
    return words;
  }
  // The manual does not say when, within a transaction, a key that is set too late gets its event.
  constexpr std::array forms{"PX", "PX", "PX", "EX", "PXAT", "EXAT"};
  const std::string form = forms[draws.below(place == WritePlace::alone ? forms.size() : 4)];
  words.insert(words.end(), {form, draw_time(workload, draws, form, form.ends_with("AT"))});
  return words;
}

KnownScript draw_known_script(StoreWorkload& workload, Draws& draws, WritePlace place) {
  using enum KnownScript;
  if (workload.runaway_scripts > 0 && draws.chance(1, 12)) {
    --workload.runaway_scripts;
    return workload.has_endless_scripts ? exceed_steps : exceed_memory;
  }
  if (place == WritePlace::alone && draws.chance(1, 8)) return set_random;
  if (workload.features.collections && workload.features.expiry && draws.chance(1, 3))
    return draws.chance(1, 2) ? reenter : admit;
  constexpr std::array scripts{release,     read_all, fail_halfway, acquire,
                               acquire_all, extend,   count};
  return scripts[draws.below(workload.features.expiry ? scripts.size() : 3)];
}

CommandWords draw_script(StoreWorkload& workload, Draws& draws, WritePlace place) {
  const KnownScript script = draw_known_script(workload, draws, place);
  const std::string text(script_text(script));
  const std::string sha(script_sha(script));
  if (draws.chance(1, 16)) return {"SCRIPT", "FLUSH"};
  if (draws.chance(1, 8)) return {"SCRIPT", "LOAD", text};
  if (draws.chance(1, 8)) return {"SCRIPT", "EXISTS", sha};
  CommandWords words =
      draws.chance(1, 2) ? CommandWords{"EVAL", text} : CommandWords{"EVALSHA", sha};
  if (draws.chance(1, script == KnownScript::read_all ? 2 : 8)) words[0] += "_RO";
  const std::uint64_t keys = draws.between(1, 3);
  words.push_back(std::to_string(keys));
  while (words.size() < 3 + keys) words.push_back(draw_key(workload, draws));
  words.push_back(draw_compared(workload, draws, words[3]));
  words.push_back(std::to_string(draw_life(draws)));
  return words;
}

CommandWords draw_other_read(const StoreWorkload& workload, Draws& draws) {
  constexpr std::array names{"FENCE",  "FENCE",  "FENCE", "TYPE",      "TOUCH",  "GETRANGE",
                             "SUBSTR", "GETBIT", "KEYS",  "RANDOMKEY", "MEMORY", "TIME"};
  const std::string name = draw_word(names, draws);
  const std::string& key = draw_key(workload, draws);
  const std::uint64_t first = draws.below(12);
  if (name == "RANDOMKEY" || name == "TIME") return {name};
  if (name == "KEYS") return {name, draw_pattern(draws)};
  if (name == "MEMORY") return {name, "USAGE", key};
  if (name == "GETBIT") return {name, key, std::to_string(first)};
  if (name != "GETRANGE" && name != "SUBSTR") return {name, key};
  const std::string last = draws.chance(1, 3) ? "-1" : std::to_string(first + draws.below(20));
  return {name, key, std::to_string(first), last};
}

}  // namespace

const std::string& draw_key(const StoreWorkload& workload, Draws& draws) {
  const std::size_t among = draws.chance(2, 3) ? hot_keys : workload.keys.size();
  return workload.keys[draws.below(among)];
}

std::string draw_pattern(Draws& draws) {
  return draw_word(std::array{"*", "*", "*", "key:*", "key:1*", "count"}, draws);
}

CommandWords draw_read(const StoreWorkload& workload, Draws& draws) {
  if (workload.features.collections && draws.chance(1, 2))
    return draw_collection_read(workload, draws);
  if (workload.features.edits && draws.chance(1, 3)) return draw_other_read(workload, draws);
  if (workload.features.expiry && draws.chance(1, 5)) {
    return {draw_word(std::array{"TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"}, draws),
            draw_key(workload, draws)};
  }
  constexpr std::array names{"GET", "GET", "GET", "MGET", "MGET", "EXISTS", "STRLEN", "DBSIZE"};
  CommandWords words{draw_word(names, draws)};
  if (words[0] == "DBSIZE") return words;
  const std::size_t keys = words[0] == "MGET" || words[0] == "EXISTS" ? draws.between(1, 5) : 1;
  while (words.size() <= keys) words.push_back(draw_key(workload, draws));
  return words;
}

CommandWords draw_write(StoreWorkload& workload, Draws& draws, WritePlace place) {
  const StoreFeatures& features = workload.features;
  if (place != WritePlace::before_login) {
    if (workload.large_bytes > 10'000 && draws.chance(1, 10))
      return draw_large_write(workload, draws);
    if (features.edits && place == WritePlace::in_transaction && draws.chance(1, 16))
      return {"SETRANGE", draw_key(workload, draws), offset_beyond_limit, "x"};
    if (features.subscribers && draws.chance(1, 12))
      return {"PUBLISH", "news", draw_value(workload, draws)};
    if (features.scripts && draws.chance(1, 5)) return draw_script(workload, draws, place);
    if (features.collections && draws.chance(1, 2)) return draw_collection_write(workload, draws);
    if (features.expiry && draws.chance(1, 3)) return draw_expiry(workload, draws, place);
    if (features.edits && draws.chance(1, 3)) return draw_edit(workload, draws);
  }
  if (features.flushes && draws.chance(1, 24)) return draw_flush(draws);
  const std::uint64_t kind = draws.below(8);
  if (kind < 4) return draw_set(workload, draws);
  if (kind < 6) return draw_addition(workload, draws);
  CommandWords words{kind == 6 ? "MSET" : "DEL"};
  for (std::uint64_t keys = draws.between(1, 4); keys > 0; --keys) {
    words.push_back(draw_key(workload, draws));
    if (kind == 6) words.push_back(draw_value(workload, draws));
  }
  return words;
}

}  // namespace piccolo::sim
