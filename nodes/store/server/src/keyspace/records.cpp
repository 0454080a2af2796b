#include "keyspace/records.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "keyspace/varint.hpp"

namespace piccolo::store {
namespace {

constexpr char later_record = 1;
constexpr std::array<std::size_t, 8> numbers_of_kind{0, 1, 3, 7, 0, 3, 1, 5};

bool take_kind_and_numbers(std::string_view& bytes, Record& record) noexcept {
  if (bytes.size() < 2 || bytes[0] != later_record) return false;
  const auto kind = static_cast<unsigned char>(bytes[1]);
  if (kind == 0 || kind >= numbers_of_kind.size()) return false;
  record.kind = static_cast<Record::Kind>(kind);
  bytes.remove_prefix(2);
  for (std::size_t index = 0; index < numbers_of_kind[kind]; ++index) {
    if (!varint::take(bytes, record.numbers[index])) return false;
  }
  if (record.kind == Record::Kind::collection) {
    constexpr std::array types{ValueType::hash, ValueType::sorted_set, ValueType::indexed_hash,
                               ValueType::indexed_sorted_set};
    return std::ranges::any_of(
        types, [&record](ValueType type) { return std::to_underlying(type) == record.numbers[4]; });
  }
  if (record.kind != Record::Kind::counters) return true;
  const Counters counters = counters_in(record);
  return record.numbers[0] > first_data_version && record.numbers[0] <= newest_data_version &&
         counters.time_ms >= 0 && counters.wall_ms >= 0;
}

}  // namespace

Record record_of(const Item& item) noexcept {
  Record record{Record::Kind::plain_key, {item.revision}, item.key, item.value};
  if (item.revision != 0) record.kind = Record::Kind::revised_key;
  if (item.expiry) {
    record.kind = Record::Kind::expiring_key;
    record.numbers[1] = static_cast<std::uint64_t>(item.expiry->deadline_ms);
    record.numbers[2] = static_cast<std::uint64_t>(item.expiry->wall_ms);
  }
  if (item.type != ValueType::string) {
    record.kind = Record::Kind::collection;
    record.numbers[3] = item.expiry ? 1 : 0;
    record.numbers[4] = std::to_underlying(item.type);
  }
  return record;
}

Item item_in(const Record& record) noexcept {
  Item item{record.key, record.value, record.numbers[0]};
  const bool is_collection = record.kind == Record::Kind::collection;
  if (is_collection) item.type = static_cast<ValueType>(record.numbers[4]);
  if (record.kind == Record::Kind::expiring_key || (is_collection && record.numbers[3] != 0)) {
    item.expiry = Expiry{static_cast<std::int64_t>(record.numbers[1]),
                         static_cast<std::int64_t>(record.numbers[2])};
  }
  return item;
}

Record record_of(const Counters& counters) noexcept {
  return {Record::Kind::counters,
          {counters.version, static_cast<std::uint64_t>(counters.time_ms),
           static_cast<std::uint64_t>(counters.wall_ms), counters.quota_bytes, counters.revision,
           counters.lowest_fence, counters.flushed_revision}};
}

Counters counters_in(const Record& record) noexcept {
  const auto& numbers = record.numbers;
  return {.version = static_cast<std::uint32_t>(numbers[0]),
          .time_ms = static_cast<std::int64_t>(numbers[1]),
          .wall_ms = static_cast<std::int64_t>(numbers[2]),
          .quota_bytes = numbers[3],
          .revision = numbers[4],
          .lowest_fence = numbers[5],
          .flushed_revision = numbers[6]};
}

void append_record(std::string& to, const Record& record) {
  const bool is_plain = record.kind == Record::Kind::plain_key;
  if (!is_plain) {
    to += later_record;
    to += static_cast<char>(record.kind);
  }
  const std::size_t numbers = numbers_of_kind[static_cast<std::size_t>(record.kind)];
  for (std::size_t index = 0; index < numbers; ++index) varint::append(to, record.numbers[index]);
  varint::append(to, record.key.size() * (is_plain ? 2 : 1));
  varint::append(to, record.value.size());
  to += record.key;
  to += record.value;
}

std::optional<Record> take_record(std::string_view& bytes) noexcept {
  Record record;
  const bool is_plain = bytes.empty() || (bytes.front() & 1) == 0;
  if (!is_plain && !take_kind_and_numbers(bytes, record)) return std::nullopt;
  std::uint64_t key = 0;
  std::uint64_t value = 0;
  if (!varint::take(bytes, key) || !varint::take(bytes, value)) return std::nullopt;
  if (is_plain) key /= 2;
  if (key > bytes.size() || value > bytes.size() - key) return std::nullopt;
  record.key = bytes.substr(0, key);
  record.value = bytes.substr(key, value);
  bytes.remove_prefix(key + value);
  return record;
}

}  // namespace piccolo::store
