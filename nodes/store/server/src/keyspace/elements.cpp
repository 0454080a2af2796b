#include "keyspace/elements.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "keyspace/boost_containers.hpp"
#include "keyspace/hash.hpp"
#include "keyspace/varint.hpp"
#include "piccolo/consensus/detail/little_endian.hpp"

namespace piccolo::store {
namespace {

// These belong to data version 4.
constexpr std::uint64_t bytes_per_index = 1024;
constexpr std::uint64_t bytes_per_indexed_element = 16;
constexpr std::uint64_t work_per_splice = 512;
constexpr std::uint64_t work_per_spliced_element = 128;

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

// `at` must point to a size and its text, and is moved past them.
std::string_view read_sized(const char*& at) noexcept {
  const std::size_t size = varint::read(at);
  return {std::exchange(at, at + size), size};
}

char* write_sized(char* to, std::string_view text) noexcept {
  return std::ranges::copy(text, varint::write(to, text.size())).out;
}

double score_in(std::string_view value) noexcept {
  std::uint64_t bits = 0;
  std::memcpy(&bits, value.data(), std::min(value.size(), sizeof bits));
  const auto score = std::bit_cast<double>(consensus::link::little_endian(bits));
  return is_nan(score) ? 0 : score;  // only in a forged snapshot
}

// Of the elements in a buffer, by their offsets.
struct NameHash {
  using is_transparent = void;
  using is_avalanching = std::true_type;

  std::string_view name_at(std::uint32_t offset) const noexcept {
    const char* at = buffer->data() + offset;
    return read_sized(at);
  }
  std::size_t operator()(std::string_view name) const noexcept { return hash_of(name, seed); }
  std::size_t operator()(std::uint32_t offset) const noexcept { return (*this)(name_at(offset)); }

  const std::vector<char>* buffer;
  std::uint64_t seed;
};

// No two offsets in a set have the same name.
struct NameEqual {
  using is_transparent = void;

  bool operator()(std::uint32_t one, std::uint32_t other) const noexcept { return one == other; }
  bool operator()(std::string_view name, std::uint32_t offset) const noexcept {
    return name == names.name_at(offset);
  }

  NameHash names;
};

}  // namespace

std::size_t encoded_size(const Element& element, ValueType type) noexcept {
  const std::size_t value = type == ValueType::hash ? element.value.size() : sizeof(double);
  return varint::length_of(element.name.size()) + element.name.size() + varint::length_of(value) +
         value;
}

char* encode_element(char* to, const Element& element, ValueType type) noexcept {
  to = write_sized(to, element.name);
  if (type == ValueType::hash) return write_sized(to, element.value);
  const auto score = std::bit_cast<std::array<char, sizeof(double)>>(
      consensus::link::little_endian(std::bit_cast<std::uint64_t>(element.score)));
  return write_sized(to, {score.data(), score.size()});
}

bool take_element(std::string_view& encoded, ValueType type, Element& into) noexcept {
  if (!take_sized(encoded, into.name) || !take_sized(encoded, into.value)) return false;
  if (type == ValueType::sorted_set) into.score = score_in(into.value);
  return true;
}

struct IndexedElements::Index {
  explicit Index(const NameHash& hash) : names(0, hash, NameEqual{hash}) {}

  boost::unordered_flat_set<Offset, NameHash, NameEqual> names;
  // Both ends are cheap. A change in the middle moves 128 KiB at most, in a few microseconds.
  boost::container::devector<Offset> order;
};

IndexedElements::State IndexedElements::State::in(std::string_view value) noexcept {
  State state{};
  std::memcpy(&state, value.data(), sizeof state);
  return state;
}

IndexedElements::IndexedElements(ValueType type, std::string_view encoded, std::uint64_t seed)
    : type_(type), index_(std::make_unique<Index>(NameHash{&buffer_, seed})) {
  load(encoded);
}

IndexedElements::~IndexedElements() = default;

// Replaces all elements.
void IndexedElements::load(std::string_view encoded) {
  std::size_t count = 0;
  Element element;
  for (std::string_view rest = encoded; take_element(rest, type_, element);) ++count;
  buffer_ = std::vector<char>();
  buffer_.reserve(encoded.size() + (type_ == ValueType::hash ? count * sizeof(Offset) : 0));
  index_ = std::make_unique<Index>(index_->names.hash_function());
  index_->names.reserve(count);
  index_->order.reserve(count);
  encoded_bytes_ = 0;
  digest_ = 0;
  while (take_element(encoded, type_, element)) {
    const bool is_in_order = type_ == ValueType::hash || index_->order.empty() ||
                             is_ranked_before(at(size() - 1), element);
    if (!is_in_order || index_->names.contains(element.name))
      continue;  // only in a forged snapshot
    splice(size(), 0, std::array{append(element, {})});
  }
}

IndexedElements::State IndexedElements::state() noexcept {
  return {this, version_, digest_, static_cast<std::uint32_t>(encoded_bytes_),
          index_bytes_of(size())};
}

std::uint32_t IndexedElements::index_bytes_of(std::size_t elements) noexcept {
  return static_cast<std::uint32_t>(bytes_per_index + bytes_per_indexed_element * elements);
}

std::size_t IndexedElements::size() const noexcept { return index_->order.size(); }

Element IndexedElements::at(std::size_t rank) const noexcept {
  return element_at(index_->order[rank]);
}

std::string IndexedElements::encode() const {
  std::string encoded;
  encoded.reserve(encoded_bytes_);
  for (const Offset offset : index_->order) encoded += encoding_at(offset);
  return encoded;
}

std::string_view IndexedElements::encoding_at(Offset offset) const noexcept {
  const char* const begin = buffer_.data() + offset;
  const char* end = begin;
  read_sized(end);
  read_sized(end);
  return {begin, end};
}

Element IndexedElements::element_at(Offset offset) const noexcept {
  const char* next = buffer_.data() + offset;
  Element element{read_sized(next), read_sized(next)};
  if (type_ == ValueType::sorted_set) element.score = score_in(element.value);
  return element;
}

IndexedElements::Offset IndexedElements::sequence_at(Offset offset) const noexcept {
  Offset sequence = 0;
  std::memcpy(&sequence, buffer_.data() + offset - sizeof sequence, sizeof sequence);
  return sequence;
}

std::optional<Element> IndexedElements::find(std::string_view name) const noexcept {
  const auto found = index_->names.find(name);
  return found != index_->names.end() ? std::optional(element_at(*found)) : std::nullopt;
}

std::size_t IndexedElements::rank_of(std::string_view name) const noexcept {
  return rank_at(*index_->names.find(name));
}

// The rank that this element has, or will have.
std::size_t IndexedElements::rank_at(Offset offset) const noexcept {
  const Element element = element_at(offset);
  const auto is_before = [&](Offset other) {
    if (type_ == ValueType::hash) return sequence_at(other) < sequence_at(offset);
    return is_ranked_before(element_at(other), element);
  };
  if (index_->order.empty() || is_before(index_->order.back()))
    return size();  // the common case, for speed
  return static_cast<std::size_t>(std::ranges::partition_point(index_->order, is_before) -
                                  index_->order.begin());
}

IndexedElements::Offset IndexedElements::append(const Element& element,
                                                std::optional<Offset> sequence) {
  const std::size_t begin = buffer_.size();
  const auto offset = static_cast<Offset>(begin + (type_ == ValueType::hash ? sizeof(Offset) : 0));
  const std::size_t end = offset + encoded_size(element, type_);
  if (end > buffer_.capacity()) buffer_.reserve(end + end / 4);
  buffer_.resize(end);
  const Offset number = sequence.value_or(offset);
  std::memcpy(buffer_.data() + begin, &number, offset - begin);
  encode_element(buffer_.data() + offset, element, type_);
  return offset;
}

std::uint64_t IndexedElements::put(const Element& element) {
  const auto found = index_->names.find(element.name);
  const std::optional<Offset> old =
      found != index_->names.end() ? std::optional(*found) : std::nullopt;
  if (old && type_ == ValueType::hash)
    return change(rank_at(*old), 1, std::array{append(element, sequence_at(*old))});
  const std::uint64_t work = old ? erase(rank_at(*old), 1) : 0;
  const Offset added = append(element, {});
  return work + change(rank_at(added), 0, std::array{added});
}

std::uint64_t IndexedElements::erase(std::size_t first_rank, std::size_t count) {
  return change(first_rank, count, {});
}

// A splice that can be undone. It adds one element at most, which is the last in the buffer.
std::uint64_t IndexedElements::change(std::size_t rank, std::size_t count,
                                      std::span<const Offset> added) {
  for (std::size_t each = rank; each < rank + count; ++each)
    removed_.push_back(index_->order[each]);
  const std::uint64_t work = splice(rank, count, added);
  journal_.push_back(
      {static_cast<std::uint32_t>(rank), static_cast<std::uint32_t>(count), !added.empty()});
  ++version_;
  return work;
}

// Replaces `count` elements.
std::uint64_t IndexedElements::splice(std::size_t rank, std::size_t count,
                                      std::span<const Offset> added) {
  std::uint64_t work = work_per_splice;
  for (std::size_t each = rank; each < rank + count; ++each) {
    const std::string_view encoding = encoding_at(index_->order[each]);
    index_->names.erase(index_->order[each]);
    encoded_bytes_ -= encoding.size();
    digest_ -= hash_of(encoding, 0);
    work += work_per_spliced_element + encoding.size();
  }
  for (const Offset offset : added) {
    const std::string_view encoding = encoding_at(offset);
    index_->names.insert(offset);
    encoded_bytes_ += encoding.size();
    digest_ += hash_of(encoding, 0);
    work += work_per_spliced_element + encoding.size();
  }
  auto* const first = index_->order.begin() + rank;
  if (count == added.size()) {
    std::ranges::copy(added, first);
    return work;
  }
  work += std::min(rank, size() - rank - count) / 4;
  auto* const place = count == 0 ? first : index_->order.erase(first, first + count);
  if (!added.empty()) index_->order.insert(place, added.data(), added.data() + added.size());
  return work;
}

void IndexedElements::rewind(std::uint64_t version) {
  for (; version_ > version; --version_) {
    const Splice last = journal_.back();
    const std::size_t prefix = type_ == ValueType::hash ? sizeof(Offset) : 0;
    const std::size_t end = last.has_added ? index_->order[last.rank] - prefix : buffer_.size();
    splice(last.rank, last.has_added ? 1 : 0, std::span(removed_).last(last.removed));
    buffer_.resize(end);
    removed_.resize(removed_.size() - last.removed);
    journal_.pop_back();
  }
}

void IndexedElements::settle() {
  constexpr std::size_t kept_capacity = 16;
  journal_.clear();
  removed_.clear();
  if (journal_.capacity() > kept_capacity) journal_.shrink_to_fit();
  if (removed_.capacity() > kept_capacity) removed_.shrink_to_fit();
}

bool IndexedElements::exceeds_live_size(std::size_t factor) const noexcept {
  return buffer_.capacity() > factor * (encoded_bytes_ + size() * sizeof(Offset)) + bytes_per_index;
}

}  // namespace piccolo::store
