#include "store/reference/reference_collections.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "store/reference/expected_reply.hpp"

namespace piccolo::sim {
namespace {

// A field and its value, or a member and its score.
using NamedText = std::pair<std::string, std::string>;
using NamedTexts = std::vector<NamedText>;

std::int64_t integer_of(std::string_view text) { return strict_integer(text).value_or(0); }

std::size_t index_bytes(std::size_t elements) { return 1024 + 16 * elements; }

// In `Item::value`, each text follows its size, and a score is padded to 8 bytes. So it takes as
// much of the quota as the manual says.
std::string packed(const NamedTexts& elements, bool has_scores) {
  std::string bytes;
  for (const auto& [name, value] : elements) {
    for (const std::string& text : {name, has_scores ? fmt::format("{:<8}", value) : value})
      bytes.append(1, static_cast<char>(text.size())).append(text);
  }
  return bytes;
}

NamedTexts unpacked(const ReferenceData::Item* item) {
  NamedTexts elements;
  for (std::string_view rest = item != nullptr ? item->value : std::string_view();
       !rest.empty() && rest[0] != ReferenceData::index_padding;) {
    NamedText& element = elements.emplace_back();
    for (std::string* const text : {&element.first, &element.second}) {
      *text = rest.substr(1, static_cast<std::size_t>(rest[0]));
      rest.remove_prefix(1 + text->size());
    }
    if (item->type == "zset") std::erase(element.second, ' ');
  }
  return elements;
}

// A command, with a copy of its key.
struct CollectionCall {
  CollectionCall(const ReferenceRead& of, const CommandWords& request)
      : read(of),
        words(request),
        name(request[0]),
        type(name[0] == 'H' ? "hash" : "zset"),
        item(of.data.find(request[1], of.after)) {
    if (!has_wrong_type()) elements = unpacked(item);
  }

  bool has_wrong_type() const { return item != nullptr && item->type != type; }
  bool has(std::string_view word) const { return std::ranges::count(words, word) > 0; }
  std::string* find(const std::string& element) {
    const auto found = std::ranges::find(elements, element, &NamedText::first);
    return found == elements.end() ? nullptr : &found->second;
  }
  void put(const std::string& element, std::string value, std::string_view because) {
    if (find(element) == nullptr) elements.emplace_back(element, "");
    *find(element) = std::move(value);
    event = because;
  }
  std::string value_reply(const std::string* value) const {
    if (value == nullptr || type == "hash" || read.protocol == 2)
      return resp_value(value, read.protocol);
    return fmt::format(",{}\r\n", *value);
  }

  const ReferenceRead read;
  const CommandWords& words;
  const std::string& name;
  const std::string_view type;
  const ReferenceData::Item* item;
  NamedTexts elements;
  std::string event;  // not empty: the elements must be stored
};

// ---- single elements ----

std::string expect_lookup(CollectionCall& call) {
  const std::string* const value = call.find(call.words[2]);
  if (call.name == "HEXISTS") return resp_integer(value != nullptr ? 1 : 0);
  if (call.name == "HSTRLEN") return resp_integer(value != nullptr ? std::ssize(*value) : 0);
  if (call.name[1] != 'M') return call.value_reply(value);
  std::vector<std::string> values;
  for (const std::string& name : call.words | std::views::drop(2))
    values.push_back(call.value_reply(call.find(name)));
  return resp_array(values);
}

std::string expect_size(CollectionCall& call) { return resp_integer(std::ssize(call.elements)); }

std::string expect_rank(CollectionCall& call) {
  if (call.name == "ZREVRANK") std::ranges::reverse(call.elements);
  const auto found = std::ranges::find(call.elements, call.words[2], &NamedText::first);
  return found == call.elements.end() ? call.value_reply(nullptr)
                                      : resp_integer(found - call.elements.begin());
}

std::string expect_fields(CollectionCall& call) {
  std::vector<std::string> texts;
  for (const auto& [name, value] : call.elements) {
    if (call.name != "HVALS") texts.push_back(resp_bulk(name));
    if (call.name != "HKEYS") texts.push_back(resp_bulk(value));
  }
  if (call.name.ends_with("SCAN")) return resp_array({resp_bulk("0"), resp_array(texts)});
  if (call.name != "HGETALL" || call.read.protocol == 2) return resp_array(texts);
  return fmt::format("%{}\r\n{}", call.elements.size(), fmt::join(texts, ""));
}

std::string expect_hset(CollectionCall& call) {
  const std::size_t before = call.elements.size();
  for (std::size_t at = 2; at < call.words.size(); at += 2) {
    if (call.name != "HSETNX" || call.find(call.words[at]) == nullptr)
      call.put(call.words[at], call.words[at + 1], "hset");
  }
  return call.name == "HMSET"
             ? resp_okay
             : resp_integer(static_cast<std::int64_t>(call.elements.size() - before));
}

std::string expect_hincrby(CollectionCall& call) {
  const bool is_float = call.name == "HINCRBYFLOAT";
  const std::string* const old = call.find(call.words[2]);
  const std::optional<std::int64_t> number = old != nullptr ? strict_integer(*old) : 0;
  if (!number) return any_error_with("ERR hash value is not a");
  const std::int64_t sum = *number + integer_of(call.words[3]);
  call.put(call.words[2], std::to_string(sum), is_float ? "hincrbyfloat" : "hincrby");
  return is_float ? resp_bulk(std::to_string(sum)) : resp_integer(sum);
}

std::string expect_removal(CollectionCall& call) {
  const std::size_t count = std::erase_if(call.elements, [&call](const NamedText& element) {
    return std::count(call.words.begin() + 2, call.words.end(), element.first) > 0;
  });
  if (count > 0) call.event = call.name == "HDEL" ? "hdel" : "zrem";
  return resp_integer(static_cast<std::int64_t>(count));
}

// The options are followed by one score and member.
std::string expect_one_score(CollectionCall& call) {
  const bool increments = call.name == "ZINCRBY" || call.has("INCR");
  const std::string* const old = call.find(call.words.back());
  const std::int64_t before = old != nullptr ? integer_of(*old) : 0;
  const std::int64_t score =
      integer_of(call.words[call.words.size() - 2]) + (increments ? before : 0);
  const bool is_new = old == nullptr;
  const bool is_allowed = is_new ? !call.has("XX")
                                 : !call.has("NX") && (!call.has("GT") || score > before) &&
                                       (!call.has("LT") || score < before);
  const bool changes = is_allowed && (is_new || score != before);
  const std::string text = std::to_string(score);
  if (changes) call.put(call.words.back(), text, increments ? "zincr" : "zadd");
  if (increments) return call.value_reply(is_allowed ? &text : nullptr);
  return resp_integer(changes && (is_new || call.has("CH")) ? 1 : 0);
}

// Without options, it can have many.
std::string expect_zadd(CollectionCall& call) {
  if (call.words.size() < 10) return expect_one_score(call);
  const std::size_t before = call.elements.size();
  for (std::size_t at = 2; at < call.words.size(); at += 2) {
    const std::string* const old = call.find(call.words[at + 1]);
    if (old == nullptr || *old != call.words[at])
      call.put(call.words[at + 1], call.words[at], "zadd");
  }
  return resp_integer(static_cast<std::int64_t>(call.elements.size() - before));
}

// destination 2 key key WEIGHTS weight weight
std::string expect_zstore(CollectionCall& call) {
  std::map<std::string, std::pair<std::int64_t, int>> sums;  // with the number of terms
  for (const std::size_t input : {3U, 4U}) {
    const ReferenceData::Item* const item = call.read.data.find(call.words[input], call.read.after);
    if (item != nullptr && item->type != "zset") return resp_wrong_type;
    for (const auto& [name, score] : unpacked(item)) {
      sums[name].first += integer_of(score) * integer_of(call.words[input + 3]);
      ++sums[name].second;
    }
  }
  call.elements.clear();
  for (const auto& [name, sum] : sums) {
    if (sum.second == 2 || call.name == "ZUNIONSTORE")
      call.elements.emplace_back(name, std::to_string(sum.first));
  }
  call.event = call.name == "ZUNIONSTORE" ? "zunionstore" : "zinterstore";
  return resp_integer(std::ssize(call.elements));
}

// ---- ranges ----

// The sign of `element` minus `bound`, with an excluded bound moved by half a step towards
// `inside`.
int side_of(const NamedText& element, std::string_view bound, bool by_name, int inside) {
  if (bound == "-" || bound == "-inf") return 1;
  if (bound == "+" || bound == "+inf") return -1;
  const bool is_excluded = bound.starts_with('(');
  if (is_excluded || by_name) bound.remove_prefix(1);
  const auto order =
      by_name ? element.first <=> bound : integer_of(element.second) <=> integer_of(bound);
  if (std::is_eq(order)) return is_excluded ? -inside : 0;
  return std::is_lt(order) ? -1 : 1;
}

// In the order of the reply. Ranges of names are only drawn from `-` to `+`, because they need
// equal scores.
NamedTexts selected_members(const CollectionCall& call) {
  const bool is_reversed = call.name.contains("REV") || call.has("REV") || call.name == "ZPOPMAX";
  const bool by_name = call.name.contains("LEX");
  const bool by_score = call.name.contains("SCORE") || call.has("BYSCORE") || call.name == "ZCOUNT";
  NamedTexts all = call.elements;
  if (is_reversed) std::ranges::reverse(all);
  NamedTexts selected;
  for (std::int64_t rank = 0; const NamedText& element : all) {
    const auto rank_at = [&](std::size_t word) {
      return integer_of(call.words[word]) + (call.words[word][0] == '-' ? std::ssize(all) : 0);
    };
    bool is_inside = false;
    if (call.name.starts_with("ZPOP")) {
      is_inside = rank < integer_of(call.words[2]);
    } else if (by_name || by_score) {
      is_inside = side_of(element, call.words[is_reversed ? 3 : 2], by_name, 1) >= 0 &&
                  side_of(element, call.words[is_reversed ? 2 : 3], by_name, -1) <= 0;
    } else {
      is_inside = rank >= rank_at(2) && rank <= rank_at(3);
    }
    if (is_inside) selected.push_back(element);
    ++rank;
  }
  return selected;
}

std::string expect_range(CollectionCall& call) {
  const NamedTexts selected = selected_members(call);
  const bool pops = call.name.starts_with("ZPOP");
  if (!selected.empty() && (pops || call.name.starts_with("ZREM"))) {
    std::erase_if(call.elements,
                  [&](const NamedText& each) { return std::ranges::count(selected, each) > 0; });
    for (const char letter : call.name) call.event += static_cast<char>(letter - 'A' + 'a');
  }
  if (call.name.ends_with("COUNT") || call.name.starts_with("ZREM"))
    return resp_integer(std::ssize(selected));
  std::vector<std::string> items;
  for (const auto& [name, score] : selected) {
    items.push_back(resp_bulk(name));
    if (!pops && !call.has("WITHSCORES")) continue;
    if (call.read.protocol == 2) {
      items.push_back(resp_bulk(score));
    } else {
      items.back() = resp_array({items.back(), call.value_reply(&score)});
    }
  }
  return resp_array(items);
}

struct CollectionRow {
  enum Access : std::uint8_t { reads, shrinks, grows };

  std::string_view name;
  std::string (*expect)(CollectionCall&);
  Access access = reads;
};

constexpr auto collection_rows = std::to_array<CollectionRow>({
    {"HGET", expect_lookup},
    {"HMGET", expect_lookup},
    {"HEXISTS", expect_lookup},
    {"HSTRLEN", expect_lookup},
    {"ZSCORE", expect_lookup},
    {"ZMSCORE", expect_lookup},
    {"HLEN", expect_size},
    {"ZCARD", expect_size},
    {"ZRANK", expect_rank},
    {"ZREVRANK", expect_rank},
    {"HKEYS", expect_fields},
    {"HVALS", expect_fields},
    {"HGETALL", expect_fields},
    {"HSCAN", expect_fields},
    {"ZSCAN", expect_fields},
    {"ZCOUNT", expect_range},
    {"ZLEXCOUNT", expect_range},
    {"ZRANGE", expect_range},
    {"ZREVRANGE", expect_range},
    {"ZRANGEBYSCORE", expect_range},
    {"ZREVRANGEBYSCORE", expect_range},
    {"ZRANGEBYLEX", expect_range},
    {"ZREVRANGEBYLEX", expect_range},
    {"HDEL", expect_removal, CollectionRow::shrinks},
    {"ZREM", expect_removal, CollectionRow::shrinks},
    {"ZREMRANGEBYRANK", expect_range, CollectionRow::shrinks},
    {"ZREMRANGEBYSCORE", expect_range, CollectionRow::shrinks},
    {"ZREMRANGEBYLEX", expect_range, CollectionRow::shrinks},
    {"ZPOPMIN", expect_range, CollectionRow::shrinks},
    {"ZPOPMAX", expect_range, CollectionRow::shrinks},
    {"HSET", expect_hset, CollectionRow::grows},
    {"HMSET", expect_hset, CollectionRow::grows},
    {"HSETNX", expect_hset, CollectionRow::grows},
    {"HINCRBY", expect_hincrby, CollectionRow::grows},
    {"HINCRBYFLOAT", expect_hincrby, CollectionRow::grows},
    {"ZADD", expect_zadd, CollectionRow::grows},
    {"ZINCRBY", expect_zadd, CollectionRow::grows},
    {"ZINTERSTORE", expect_zstore, CollectionRow::grows},
    {"ZUNIONSTORE", expect_zstore, CollectionRow::grows},
});

const CollectionRow* collection_row_of(const CommandWords& words) {
  if (!words[0].starts_with('H') && !words[0].starts_with('Z')) return nullptr;
  const auto* const row = std::ranges::find(collection_rows, words[0], &CollectionRow::name);
  return row == collection_rows.end() ? nullptr : row;
}

}  // namespace

bool is_collection_command(const CommandWords& words) {
  return collection_row_of(words) != nullptr;
}

bool is_collection_read(const CommandWords& words) {
  return is_collection_command(words) && collection_row_of(words)->access == CollectionRow::reads;
}

bool can_grow_collection(const CommandWords& words) {
  return is_collection_command(words) && collection_row_of(words)->access == CollectionRow::grows;
}

std::string expect_collection_read(const ReferenceRead& read, const CommandWords& words) {
  CollectionCall call(read, words);
  return call.has_wrong_type() ? resp_wrong_type : collection_row_of(words)->expect(call);
}

std::string expect_collection_write(const ReferenceWrite& write, const CommandWords& words) {
  CollectionCall call({write.data, write.protocol, write.data.entry(), true}, words);
  const bool replaces = words[0].ends_with("STORE");
  if (call.has_wrong_type() && !replaces) return resp_wrong_type;
  std::string reply = collection_row_of(words)->expect(call);
  if (call.event.empty()) return reply;
  if (call.elements.empty()) {
    if (!replaces) write.data.notify(call.event, words[1]);
    write.data.erase(words[1], "del");
    return reply;
  }
  const bool has_scores = call.type == "zset";
  if (has_scores) {
    std::ranges::sort(call.elements, {}, [](const NamedText& each) {
      return std::pair(integer_of(each.second), each.first);
    });
  }
  std::string value = packed(call.elements, has_scores);
  const ReferenceData::Item* const kept = replaces ? nullptr : call.item;
  const std::size_t old_bytes = packed(unpacked(kept), has_scores).size();
  if (write.is_full() && value.size() > old_bytes) return any_error_with(out_of_memory);
  const bool had_index = kept != nullptr && kept->value.size() > old_bytes;
  if (had_index || (write.data.version() >= 4 && call.elements.size() > 32))
    value.append(index_bytes(call.elements.size()), ReferenceData::index_padding);
  write.data.put(words[1], value, kept != nullptr ? kept->deadline : std::nullopt, call.event,
                 call.type);
  return reply;
}

}  // namespace piccolo::sim
