#include "clients/buffer_total.hpp"

#include <algorithm>

namespace piccolo::store {

void BufferTotal::Share::grow(std::size_t bytes) {
  if (bytes_ <= small_share && bytes > small_share) all_.large_.emplace(id_, this);
  all_.total_ += bytes - std::exchange(bytes_, bytes);
  const auto size_of = [](const auto& each) { return each.second->bytes_; };
  while (all_.total_ > all_.limit_ && !all_.large_.empty()) {
    Share& largest = *std::ranges::max_element(all_.large_, {}, size_of)->second;
    largest.shrink(0);
    largest.evict_();
  }
}

void BufferTotal::Share::shrink(std::size_t bytes) noexcept {
  if (bytes_ > small_share && bytes <= small_share) all_.large_.erase(id_);
  all_.total_ -= std::exchange(bytes_, bytes) - bytes;
}

}  // namespace piccolo::store
