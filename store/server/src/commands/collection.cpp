#include "commands/collection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <string>

#include "commands/scan_options.hpp"
#include "keyspace/varint.hpp"
#include "protocol/little_endian.hpp"

namespace piccolo::store {
namespace {

constexpr std::uint64_t work_per_element = 16;
constexpr std::size_t lookups_without_index = 16;

bool take_sized(std::string_view& bytes, std::string_view& text) noexcept {
  std::uint64_t size = 0;
  if (!varint::take(bytes, size) || size > bytes.size()) return false;
  text = bytes.substr(0, size);
  bytes.remove_prefix(size);
  return true;
}

void append_sized(std::string& to, std::string_view text) {
  varint::append(to, text.size());
  to += text;
}

double score_in(std::string_view value) noexcept {
  std::uint64_t bits = 0;
  std::memcpy(&bits, value.data(), std::min(value.size(), sizeof bits));
  const auto score = std::bit_cast<double>(link::little_endian(bits));
  return std::isnan(score) ? 0 : score;  // only in a forged snapshot
}

bool is_ranked_before(const Element& one, const Element& other) noexcept {
  return one.score != other.score ? one.score < other.score : one.name < other.name;
}

}  // namespace

Collection::Collection(const Call& call, std::string_view key, ValueType type)
    : call_(&call), key_(key), type_(type), positions_(0, SeededHash{call.content.seed()}) {}

std::optional<Collection> Collection::open(const Call& call, std::string_view key, ValueType type) {
  const Entry* const entry = call.content.find_entry(key);
  if (!call.check_type(entry, type)) return std::nullopt;
  std::optional<Collection> collection(std::in_place, call, key, type);
  if (entry == nullptr) return collection;
  const Item item = entry->item();
  collection->expiry_ = item.expiry;
  collection->decode(item.value);
  return collection;
}

void Collection::decode(std::string_view value) {
  old_bytes_ = value.size();
  for (Element next; take_sized(value, next.name) && take_sized(value, next.value);) {
    if (type_ == ValueType::sorted_set) next.score = score_in(next.value);
    elements_.push_back(next);
  }
  call_->content.add_work(work_per_element * elements_.size());
}

Element* Collection::find(std::string_view name) {
  if (++lookups_ == lookups_without_index) {
    call_->content.add_work(old_bytes_ + 8 * work_per_element * elements_.size());
    positions_.reserve(elements_.size());
    for (std::size_t at = 0; at < elements_.size(); ++at)
      positions_.emplace(elements_[at].name, at);
  }
  std::size_t at = elements_.size();
  if (lookups_ < lookups_without_index) {
    call_->content.add_work(2 * elements_.size());
    at = static_cast<std::size_t>(std::ranges::find(elements_, name, &Element::name) -
                                  elements_.begin());
  } else if (const auto found = positions_.find(name); found != positions_.end()) {
    at = found->second;
  }
  return at == elements_.size() || elements_[at].is_erased ? nullptr : &elements_[at];
}

void Collection::add(const Element& element) {
  if (lookups_ >= lookups_without_index) positions_.emplace(element.name, elements_.size());
  elements_.push_back(element);
  call_->content.add_work(Content::work_per_key);
}

// Most commands move one element at most, so only those that are out of order are sorted.
void Collection::sort() {
  std::vector<Element> ordered;
  std::vector<Element> displaced;
  ordered.reserve(elements_.size());
  for (const Element& element : elements_) {
    if (ordered.empty() || is_ranked_before(ordered.back(), element)) {
      ordered.push_back(element);
    } else {  // either of the two may be the one that has moved
      displaced.insert(displaced.end(), {ordered.back(), element});
      ordered.pop_back();
    }
  }
  call_->content.add_work(Content::work_per_key * displaced.size());
  std::ranges::sort(displaced, is_ranked_before);
  std::ranges::merge(ordered, displaced, elements_.begin(), is_ranked_before);
}

// Stops beyond the limit.
std::string Collection::encode() const {
  std::string value;
  value.reserve(old_bytes_ + 128);
  for (const Element& element : elements_) {
    if (value.size() > collection_bytes_max) break;
    const auto score = std::bit_cast<std::array<char, sizeof(double)>>(
        link::little_endian(std::bit_cast<std::uint64_t>(element.score)));
    const std::string_view text =
        type_ == ValueType::hash ? element.value : std::string_view(score.data(), score.size());
    append_sized(value, element.name.substr(0, collection_bytes_max));
    append_sized(value, text.substr(0, collection_bytes_max));
  }
  return value;
}

bool Collection::save(std::string_view event) {
  Content& content = call_->content;
  std::erase_if(elements_, [](const Element& element) { return element.is_erased; });
  if (elements_.empty()) {
    if (!content.erase(key_)) return true;
    if (!event.empty()) content.notify(event, key_);
    content.notify("del", key_);
    return true;
  }
  if (type_ == ValueType::sorted_set) sort();
  const std::string value = encode();
  content.add_work(work_per_element * elements_.size());
  if (value.size() > collection_bytes_max) {
    call_->refuse(fmt::format("ERR a {} has at most {} MiB",
                              type_ == ValueType::hash ? "hash" : "sorted set",
                              collection_bytes_max >> 20U));
    return false;
  }
  if (value.size() > old_bytes_ && call_->is_full()) {
    call_->replies.error(out_of_quota);
    return false;
  }
  content.set(key_, value, expiry_, type_);
  content.notify(event, key_);
  return true;
}

void erase_named(const Call& call, Collection& collection, std::string_view event) {
  std::int64_t erased = 0;
  for (std::size_t index = 2; index < call.request.size(); ++index) {
    Element* const element = collection.find(call.request[index]);
    if (element == nullptr) continue;
    element->is_erased = true;
    ++erased;
  }
  if (erased == 0 || collection.save(event)) call.replies.integer(erased);
}

void scan_collection(Call& call, ValueType type) {
  std::optional<Collection> collection = Collection::open(call, call.request[1], type);
  if (!collection) return;
  std::vector<Element>& found = collection->elements();
  const auto options = found.empty() ? ScanOptions() : parse_scan_options(call, 2);
  if (!options) return;
  NameFilter filter(options->pattern);
  std::erase_if(found, [&filter](const Element& each) { return !filter.matches(each.name); });
  if (!filter.finish(call)) return;
  const std::size_t begin = call.replies.bytes().size();
  call.replies.array(2);
  call.replies.bulk("0");
  call.replies.array(2 * found.size());
  for (const Element& element : found) {
    if (call.refuse_long_reply(begin)) return;
    call.replies.bulk(element.name);
    call.replies.bulk(type == ValueType::hash ? std::string(element.value)
                                              : fmt::format("{:.17g}", element.score));
  }
}

}  // namespace piccolo::store
