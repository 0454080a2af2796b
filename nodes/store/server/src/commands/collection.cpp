#include "commands/collection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <string>

#include "commands/scan_options.hpp"
#include "keyspace/hash.hpp"

namespace piccolo::store {
namespace {

constexpr std::uint64_t work_per_element = 48;
constexpr std::size_t lookups_without_index = 8;

// Of data version 4. A larger key gets an index.
constexpr std::size_t unindexed_elements_max = 32;
constexpr std::size_t unindexed_bytes_max = std::size_t{16} << 10U;

const char* kind_of(ValueType type) noexcept {
  return type == ValueType::hash ? "hash" : "sorted set";
}

}  // namespace

Collection::Collection(const Call& call, std::string_view key, ValueType type)
    : call_(&call), key_(key), type_(type) {}

std::optional<Collection> Collection::open(const Call& call, std::string_view key, ValueType type) {
  const Entry* const entry = call.content.find_entry(key);
  if (!call.check_type(entry, type)) return std::nullopt;
  std::optional<Collection> collection(std::in_place, call, key, type);
  if (entry == nullptr) return collection;
  const Item item = entry->item();
  collection->expiry_ = item.expiry;
  collection->stored_ = entry->elements();
  if (collection->stored_ != nullptr) {
    collection->old_bytes_ = collection->stored_->encoded_bytes();
  } else {
    collection->decode(item.value);
  }
  return collection;
}

void Collection::decode(std::string_view value) {
  old_bytes_ = value.size();
  elements_.reserve(std::min(value.size() / 8, unindexed_elements_max) + 1);
  for (Element next; take_element(value, type_, next);) elements_.push_back(next);
  call_->content.add_work(work_per_element * elements_.size());
}

void Collection::build_index() {
  index_.assign(std::bit_ceil(3 * elements_.size() + 1), 0);
  std::uint32_t position = 0;
  for (const Element& element : elements_) slot_of(element.name) = ++position;
}

std::uint32_t& Collection::slot_of(std::string_view name) noexcept {
  for (std::size_t at = hash_of(name, call_->content.seed());; ++at) {
    std::uint32_t& slot = index_[at & (index_.size() - 1)];
    if (slot == 0 || elements_[slot - 1].name == name) return slot;
  }
}

Element* Collection::find(std::string_view name) {
  if (++lookups_ == lookups_without_index) {
    call_->content.add_work((stored_ != nullptr ? 0 : old_bytes_) +
                            4 * work_per_element * elements_.size());
    build_index();
  }
  Element* found = nullptr;
  if (index_.empty()) {
    call_->content.add_work(work_per_element / 4 * elements_.size());
    const auto at = std::ranges::find(elements_, name, &Element::name);
    if (at != elements_.end()) found = &*at;
  } else if (const std::uint32_t slot = slot_of(name); slot != 0) {
    found = &elements_[slot - 1];
  }
  if (found != nullptr) return found->is_erased ? nullptr : found;
  if (stored_ == nullptr) return nullptr;
  call_->content.add_work(work_per_element);
  const std::optional<Element> copy = stored_->find(name);
  if (!copy) return nullptr;
  add({name, copy->value, copy->score});
  return &elements_.back();
}

std::size_t Collection::rank_of(const Element& found) const noexcept {
  if (stored_ != nullptr) return stored_->rank_of(found.name);
  return static_cast<std::size_t>(&found - elements_.data());
}

// A range of names is not such a partition if the scores differ. Redis leaves the result open then,
// but members must agree on it, so each search is part of its data version.
std::size_t Collection::first_rank(std::size_t begin,
                                   const std::function<bool(const Element&)>& holds) const {
  if (stored_ == nullptr) {
    while (begin < elements_.size() && !holds(elements_[begin])) ++begin;
    return begin;
  }
  call_->content.add_work(Content::work_per_key);
  for (std::size_t end = stored_->size(); begin < end;) {
    const std::size_t middle = begin + (end - begin) / 2;
    if (holds(stored_->at(middle))) {
      end = middle;
    } else {
      begin = middle + 1;
    }
  }
  return begin;
}

std::span<Element> Collection::load(Ranks ranks) {
  if (stored_ == nullptr) return std::span(elements_).subspan(ranks.begin, ranks.size());
  call_->content.add_work(2 * work_per_element * ranks.size());  // with their reply
  elements_.reserve(ranks.size());
  for (std::size_t rank = ranks.begin; rank < ranks.end; ++rank)
    elements_.push_back(stored_->at(rank));
  return elements_;
}

void Collection::erase(Ranks ranks) {
  if (stored_ == nullptr) {
    for (Element& element : load(ranks)) element.is_erased = true;
  } else {
    erased_ = ranks;
    elements_.clear();
  }
}

void Collection::add(const Element& element) {
  elements_.push_back(element);
  call_->content.add_work(Content::work_per_key);
  if (index_.empty()) return;
  if (2 * elements_.size() > index_.size()) return build_index();
  slot_of(element.name) = static_cast<std::uint32_t>(elements_.size());
}

// Most commands move one element at most, so only those that are out of order are sorted.
void Collection::sort() {
  if (std::ranges::is_sorted(elements_, is_ranked_before)) return;
  call_->content.add_work(work_per_element * elements_.size());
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

// Empty if it is beyond the limit.
std::string Collection::encode() const {
  std::size_t bytes = 0;
  for (const Element& element : elements_) bytes += encoded_size(element, type_);
  if (bytes > collection_bytes_max) return {};
  std::string value(bytes, '\0');
  char* end = value.data();
  for (const Element& element : elements_) end = encode_element(end, element, type_);
  return value;
}

bool Collection::save(std::string_view event) {
  return stored_ != nullptr ? save_changes(event) : save_whole(event);
}

bool Collection::save_whole(std::string_view event) {
  Content& content = call_->content;
  std::erase_if(elements_, [](const Element& element) { return element.is_erased; });
  if (elements_.empty()) {
    remove_key(event);
    return true;
  }
  if (!admit_count(elements_.size())) return false;
  if (type_ == ValueType::sorted_set) sort();
  const std::string value = encode();
  content.add_work(work_per_element * elements_.size());
  if (!admit_bytes(value.empty() ? SIZE_MAX : value.size())) return false;
  if (content.counters().version >= 4 &&
      (elements_.size() > unindexed_elements_max || value.size() > unindexed_bytes_max) &&
      content.may_index(elements_.size())) {
    content.set_indexed(key_, value, expiry_, type_);
  } else {
    content.set(key_, value, expiry_, type_);
  }
  content.notify(event, key_);
  return true;
}

bool Collection::save_changes(std::string_view event) {
  Content& content = call_->content;
  std::size_t count = stored_->size() - erased_.size();
  std::size_t bytes = old_bytes_;
  // Only the changes remain. Their texts are from the request, so `put` cannot move them.
  std::erase_if(elements_, [&](const Element& element) {
    const std::optional<Element> old = stored_->find(element.name);
    const bool is_same = old && !element.is_erased && old->score == element.score &&
                         (type_ == ValueType::sorted_set || old->value == element.value);
    if (is_same) return true;
    count = count + (element.is_erased ? 0 : 1) - (old ? 1 : 0);
    bytes += element.is_erased ? 0 : encoded_size(element, type_);
    bytes -= old ? encoded_size(*old, type_) : 0;
    return false;
  });
  if (count == 0) {
    remove_key(event);
    return true;
  }
  if (!admit_count(count) || !admit_bytes(bytes)) return false;
  IndexedElements& stored = content.begin_change(key_);
  if (erased_.size() > 0) content.add_work(stored.erase(erased_.begin, erased_.size()));
  for (const Element& element : elements_) {
    content.add_work(element.is_erased ? stored.erase(stored.rank_of(element.name), 1)
                                       : stored.put(element));
  }
  content.end_change(key_);
  content.notify(event, key_);
  return true;
}

void Collection::remove_key(std::string_view event) const {
  if (!call_->content.erase(key_)) return;
  if (!event.empty()) call_->content.notify(event, key_);
  call_->content.notify("del", key_);
}

bool Collection::admit_count(std::size_t count) const {
  if (count <= collection_elements_max) return true;
  call_->refuse(
      fmt::format("ERR a {} has at most {} elements", kind_of(type_), collection_elements_max));
  return false;
}

bool Collection::admit_bytes(std::size_t bytes) const {
  if (bytes > collection_bytes_max) {
    call_->refuse(
        fmt::format("ERR a {} has at most {} MiB", kind_of(type_), collection_bytes_max >> 20U));
    return false;
  }
  if (bytes <= old_bytes_ || !call_->is_full()) return true;
  call_->replies.error(out_of_quota);
  return false;
}

void count_listing(const Call& call, std::span<const Element> elements) noexcept {
  for (const Element& element : elements)
    call.count_listed(element.name.size() + element.value.size());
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
  const std::span<const Element> all = collection->load_all();
  std::vector<Element> found(all.begin(), all.end());
  const std::uint32_t version = call.content.counters().version;
  const std::uint64_t work_per_score =
      type == ValueType::sorted_set ? 4 * Content::work_per_key : 0;  // 17 digits are slow
  if (version == 4) call.content.add_work(work_per_score * found.size());
  const auto options = found.empty() ? ScanOptions() : parse_scan_options(call, 2);
  if (!options) return;
  NameFilter filter(options->pattern);
  std::erase_if(found, [&filter](const Element& each) { return !filter.matches(each.name); });
  if (!filter.finish(call)) return;
  if (version > 4) call.content.add_work(work_per_score * found.size());
  count_listing(call, found);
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
