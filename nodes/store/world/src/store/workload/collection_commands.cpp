// Random commands on hashes and sorted sets.

#include <array>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "store/workload/data_commands.hpp"

namespace piccolo::sim {
namespace {

// `k` is the key, `f` a field or member, `v` a value, `n` a number, `r` a rank, and `b` the bound
// of a score. `?A,B` is one of these options, or none.
constexpr auto collection_reads = std::to_array<std::string_view>({
    "HGET k f",
    "HMGET k f f",
    "HEXISTS k f",
    "HSTRLEN k f",
    "HLEN k",
    "HKEYS k",
    "HVALS k",
    "HGETALL k",
    "HSCAN k 0",
    "ZSCORE k f",
    "ZMSCORE k f f",
    "ZCARD k",
    "ZRANK k f",
    "ZREVRANK k f",
    "ZSCAN k 0",
    "ZCOUNT k b b",
    "ZLEXCOUNT k - +",
    "ZRANGE k r r ?REV ?WITHSCORES",
    "ZRANGE k b b BYSCORE ?REV ?WITHSCORES",
    "ZREVRANGE k r r ?WITHSCORES",
    "ZRANGEBYSCORE k b b ?WITHSCORES",
    "ZREVRANGEBYSCORE k b b ?WITHSCORES",
    "ZRANGEBYLEX k - +",
    "ZREVRANGEBYLEX k + -",
});

constexpr auto collection_writes = std::to_array<std::string_view>({
    "HSET k f v",
    "HSET k f v f v",
    "HMSET k f v f v",
    "HSETNX k f v",
    "HINCRBY k f n",
    "HINCRBY k f n",
    "HINCRBYFLOAT k f n",
    "HDEL k f f",
    "ZADD k n f",
    "ZADD k n f",
    "ZADD k ?NX,XX ?CH ?INCR n f",
    "ZADD k ?GT,LT ?CH ?INCR n f",
    "ZADD k ?XX ?GT,LT n f",
    "ZINCRBY k n f",
    "ZREM k f f",
    "ZREMRANGEBYRANK k r r",
    "ZREMRANGEBYSCORE k b b",
    "ZREMRANGEBYLEX k - +",
    "ZPOPMIN k 2",
    "ZPOPMAX k 1",
    "ZINTERSTORE k 2 k key:3 WEIGHTS 1 2",
    "ZUNIONSTORE k 2 k key:3 WEIGHTS 1 1",
    "ZADD key:3 n f",
});

std::string draw_argument(const StoreWorkload& workload, Draws& draws, std::string_view word,
                          bool of_hash) {
  std::string number = std::to_string(static_cast<std::int64_t>(draws.below(12)) - 3);
  if (word == "k")
    return draws.chance(1, 4) ? draw_key(workload, draws) : of_hash ? "key:1" : "key:2";
  if (word == "f") return std::array{"", "m1", "m2", "m3", "m\r\n", "\xff"}[draws.below(6)];
  if (word == "v") return draws.chance(2, 3) ? number : std::string(draws.below(100), 'v');
  if (word == "n") return number;
  if (word == "r") return std::to_string(static_cast<std::int64_t>(draws.below(8)) - 4);
  if (word == "b")
    return std::array<std::string, 4>{number, "(" + number, "-inf", "+inf"}[draws.below(4)];
  if (!word.starts_with('?')) return std::string(word);
  const std::size_t comma = word.find(',');
  return std::string(comma != word.npos && draws.chance(1, 2) ? word.substr(comma + 1)
                                                              : word.substr(1, comma - 1));
}

CommandWords draw_of_form(const StoreWorkload& workload, Draws& draws, std::string_view form) {
  CommandWords words;
  for (const auto part : std::views::split(form, ' ')) {
    const std::string_view word(part.begin(), part.end());
    if (word.starts_with('?') && draws.chance(1, 2)) continue;
    words.push_back(draw_argument(workload, draws, word, form.starts_with('H')));
  }
  return words;
}

}  // namespace

CommandWords draw_collection_read(const StoreWorkload& workload, Draws& draws) {
  return draw_of_form(workload, draws, collection_reads[draws.below(collection_reads.size())]);
}

CommandWords draw_collection_write(const StoreWorkload& workload, Draws& draws) {
  // Other writes give the keys other types.
  if (draws.chance(1, 16)) return {"DEL", "key:1", "key:2", std::to_string(draws.next())};
  if (draws.chance(1, 12)) {  // about as many elements as a key can have without an index
    CommandWords words = draw_of_form(workload, draws, draws.chance(1, 2) ? "HSET k" : "ZADD k");
    for (std::uint64_t count = draws.between(28, 36); count > 0; --count) {
      words.insert(words.end(),
                   {"w" + std::to_string(count), draw_argument(workload, draws, "n", false)});
      if (words[0] == "ZADD") std::swap(words.back(), words[words.size() - 2]);
    }
    return words;
  }
  return draw_of_form(workload, draws, collection_writes[draws.below(collection_writes.size())]);
}

}  // namespace piccolo::sim
