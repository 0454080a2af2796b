#include "keyspace/entry.hpp"

#include <algorithm>
#include <bit>
#include <cstring>

#include "keyspace/elements.hpp"
#include "keyspace/varint.hpp"

namespace piccolo::store {
namespace {

struct BlockLayout {
  std::size_t key_at;
  std::size_t key_size;
  std::size_t value_size;
  std::size_t value_at() const noexcept { return key_at + key_size; }
};

BlockLayout layout_of(const char* block) noexcept {
  const char* at = block + 1;
  const std::uint64_t key = varint::read(at);
  const std::uint64_t value = varint::read(at);
  return {static_cast<std::size_t>(at - block), key, value};
}

// At most a sixteenth more.
std::size_t room_for_value(std::size_t size) noexcept {
  if (size <= Entry::longest_short_value) return size;
  const std::size_t step = std::bit_floor(size) / 16;
  return (size + step - 1) / step * step;
}

void write_after_key(char* at, const Item& item) noexcept {
  if (item.value.data() != at) item.value.copy(at, item.value.size());
  at += item.value.size();
  std::memcpy(at, &item.revision, sizeof item.revision);
  if (item.expiry) std::memcpy(at + sizeof item.revision, &*item.expiry, sizeof(Expiry));
}

}  // namespace

Entry::Entry(const Item& item) {
  const std::size_t header =
      1 + varint::length_of(item.key.size()) + varint::length_of(item.value.size());
  const bool may_expire = item.expiry || item.value.size() > longest_short_value;
  const std::size_t trailer = sizeof item.revision + (may_expire ? sizeof(Expiry) : 0);
  block_ = new char[header + item.key.size() + room_for_value(item.value.size()) + trailer];
  set_flags(item.expiry.has_value(), item.type);
  char* const at = varint::write(varint::write(block_ + 1, item.key.size()), item.value.size());
  write_after_key(at + item.key.copy(at, item.key.size()), item);
  if (IndexedElements* const indexed = elements()) indexed->retain();
}

IndexedElements* Entry::indexed_elements() const noexcept {
  return IndexedElements::State::in(value()).elements;
}

std::string_view Entry::key() const noexcept {
  const BlockLayout layout = layout_of(block_);
  return {block_ + layout.key_at, layout.key_size};
}

std::string_view Entry::value() const noexcept {
  const BlockLayout layout = layout_of(block_);
  return {block_ + layout.value_at(), layout.value_size};
}

Item Entry::item() const noexcept {
  const BlockLayout layout = layout_of(block_);
  Item item{{block_ + layout.key_at, layout.key_size},
            {block_ + layout.value_at(), layout.value_size}};
  item.type = stored_type();
  const char* const trailer = block_ + layout.value_at() + layout.value_size;
  std::memcpy(&item.revision, trailer, sizeof item.revision);
  if (has_expiry()) {
    item.expiry = Expiry{};
    std::memcpy(&*item.expiry, trailer + sizeof item.revision, sizeof(Expiry));
  }
  return item;
}

bool Entry::overwrite(const Item& item) noexcept {
  const BlockLayout layout = layout_of(block_);
  if (is_shared() || layout.value_size != item.value.size()) return false;
  if (has_expiry() != item.expiry.has_value() || stored_type() != item.type) return false;
  if (has_index(item.type) && elements() != IndexedElements::State::in(item.value).elements)
    return false;
  write_after_key(block_ + layout.value_at(), item);
  return true;
}

bool Entry::has_room_for(std::size_t value_size) const noexcept {
  const std::size_t size = layout_of(block_).value_size;
  return size > longest_short_value && value_size <= room_for_value(size) &&
         varint::length_of(value_size) == varint::length_of(size);
}

void Entry::edit(std::size_t offset, std::string_view part, std::uint64_t revision,
                 const std::optional<Expiry>& expiry) noexcept {
  const BlockLayout layout = layout_of(block_);
  const std::size_t size = std::max(layout.value_size, offset + part.size());
  char* const value = block_ + layout.value_at();
  std::fill(value + layout.value_size, value + size, '\0');
  part.copy(value + offset, part.size());
  set_flags(expiry.has_value(), type());
  varint::write(block_ + 1 + varint::length_of(layout.key_size), size);
  write_after_key(value, {{}, {value, size}, revision, expiry});
}

void Entry::release() noexcept {
  if (is_shared()) {
    *block_ = static_cast<char>(*block_ & ~shared);
  } else {
    if (IndexedElements* const indexed = elements()) indexed->release();
    delete[] block_;
  }
}

}  // namespace piccolo::store
