#include "piccolo/node/raft/log.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::raft {

Position Log::last_up_to(Position from) const noexcept {
  Index index = std::clamp(from.index, base_.index, last_index());
  while (index > base_.index && (*this)[index].term > from.term) --index;
  return at(index);
}

void Log::append(Entry entry) {
  const std::size_t end = end_of(last_index()) + entry.bytes();
  entries_.push_back({std::move(entry), end});
}

void Log::drop_from(Index index) { entries_.resize(index - base_.index - 1); }

void Log::drop_through(Index index) {
  if (index <= base_.index) return;
  const Position base = at(index);
  base_end_ = end_of(index);
  entries_.erase(entries_.begin(),
                 entries_.begin() + static_cast<std::ptrdiff_t>(index - base_.index));
  base_ = base;
}

void Log::restart(Position base) {
  entries_.clear();
  base_ = base;
}

}  // namespace piccolo::raft
