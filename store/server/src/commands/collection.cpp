#include "commands/collection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <string>

#include "commands/scan_options.hpp"
#include "keyspace/hash.hpp"
#include "keyspace/varint.hpp"
#include "protocol/little_endian.hpp"

namespace piccolo::store {
namespace {

constexpr std::uint64_t work_per_element = 48;
constexpr std::size_t lookups_without_index = 8;

bool take_sized(std::string_view& bytes, std::string_view& text) noexcept {
  std::uint64_t size = 0;
  if (!bytes.empty() && static_cast<unsigned char>(bytes.front()) < varint::more_digits) {
    size = static_cast<unsigned char>(bytes.front());  // the common case, for speed
    bytes.remove_prefix(1);
  } else if (!varint::take(bytes, size)) {
    return false;
  }
  if (size > bytes.size()) return false;
  text = bytes.substr(0, size);
  bytes.remove_prefix(size);
  return true;
}

// `to` must have room for the text, and for the longest size.
char* write_sized(char* to, std::string_view text) noexcept {
  return std::ranges::copy(text, varint::write(to, text.size())).out;
}

double score_in(std::string_view value) noexcept {
  std::uint64_t bits = 0;
  std::memcpy(&bits, value.data(), std::min(value.size(), sizeof bits));
  const auto score = std::bit_cast<double>(link::little_endian(bits));
  return is_nan(score) ? 0 : score;  // only in a forged snapshot
}

bool is_ranked_before(const Element& one, const Element& other) noexcept {
  return one.score != other.score ? one.score < other.score : one.name < other.name;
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
  collection->decode(item.value);
  return collection;
}

void Collection::decode(std::string_view value) {
  old_bytes_ = value.size();
  while (!value.empty()) {
    Element& next = elements_.emplace_back();
    if (!take_sized(value, next.name) || !take_sized(value, next.value)) {
      elements_.pop_back();  // only in a forged snapshot
      break;
    }
    if (type_ == ValueType::sorted_set) next.score = score_in(next.value);
  }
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
    call_->content.add_work(old_bytes_ + 4 * work_per_element * elements_.size());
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
  return found == nullptr || found->is_erased ? nullptr : found;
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

// Empty if it is certainly beyond the limit.
std::string Collection::encode() const {
  constexpr std::size_t longest_sizes = 6;  // of a name and a value within the limit
  const bool is_hash = type_ == ValueType::hash;
  std::size_t bytes = 0;
  for (const Element& element : elements_)
    bytes += element.name.size() + (is_hash ? element.value.size() : sizeof(double));
  if (bytes > collection_bytes_max) return {};
  std::string value(bytes + longest_sizes * elements_.size(), '\0');
  char* end = value.data();
  for (const Element& element : elements_) {
    const auto score = std::bit_cast<std::array<char, sizeof(double)>>(
        link::little_endian(std::bit_cast<std::uint64_t>(element.score)));
    end = write_sized(end, element.name);
    end = write_sized(end, is_hash ? element.value : std::string_view(score.data(), score.size()));
  }
  value.resize(static_cast<std::size_t>(end - value.data()));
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
  const char* const kind = type_ == ValueType::hash ? "hash" : "sorted set";
  if (elements_.size() > collection_elements_max) {
    call_->refuse(fmt::format("ERR a {} has at most {} elements", kind, collection_elements_max));
    return false;
  }
  if (type_ == ValueType::sorted_set) sort();
  const std::string value = encode();
  content.add_work(work_per_element * elements_.size());
  if (value.empty() || value.size() > collection_bytes_max) {
    call_->refuse(fmt::format("ERR a {} has at most {} MiB", kind, collection_bytes_max >> 20U));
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
