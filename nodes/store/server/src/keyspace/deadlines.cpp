#include "keyspace/deadlines.hpp"

#include <algorithm>
#include <utility>

namespace piccolo::store {
namespace {

constexpr std::size_t dues_per_chunk = 256;

template <class Sequence>
auto iterator_at(Sequence& sequence, std::size_t index) {
  return sequence.begin() + static_cast<std::ptrdiff_t>(index);
}

}  // namespace

template <class IsBefore>
Deadlines::Place Deadlines::partition(IsBefore is_before) const noexcept {
  const auto chunk = std::ranges::partition_point(
      chunks_, [&is_before](const std::vector<Due>& each) { return is_before(each.back()); });
  if (chunk == chunks_.end()) return {chunks_.size(), 0};
  return {
      static_cast<std::size_t>(chunk - chunks_.begin()),
      static_cast<std::size_t>(std::ranges::partition_point(*chunk, is_before) - chunk->begin())};
}

Deadlines::Place Deadlines::place_of(const Due& due) const noexcept {
  return partition([&due](const Due& each) {
    if (each.deadline_ms != due.deadline_ms) return each.deadline_ms < due.deadline_ms;
    if (each.revision != due.revision) return each.revision < due.revision;
    return each.entry.key() < due.entry.key();  // only a forged snapshot repeats a revision
  });
}

Deadlines::Place Deadlines::first_from(std::int64_t deadline_ms) const noexcept {
  return partition([deadline_ms](const Due& each) { return each.deadline_ms < deadline_ms; });
}

std::optional<std::int64_t> Deadlines::next() const noexcept {
  if (passed_ == size_) return std::nullopt;
  const Place place = first_from(now_ms_);
  return chunks_[place.chunk][place.offset].deadline_ms;
}

void Deadlines::insert(const Due& due) {
  Place place = place_of(due);
  if (place.chunk == chunks_.size()) {
    // Most deadlines arrive in order, and so leave full chunks.
    if (chunks_.empty() || chunks_.back().size() == dues_per_chunk) chunks_.emplace_back();
    place = {chunks_.size() - 1, chunks_.back().size()};
  } else if (std::vector<Due>& full = chunks_[place.chunk]; full.size() == dues_per_chunk) {
    constexpr std::size_t half = dues_per_chunk / 2;
    std::vector<Due> upper(iterator_at(full, half), full.end());
    full.resize(half);
    chunks_.insert(iterator_at(chunks_, place.chunk + 1), std::move(upper));
    if (place.offset > half) place = {place.chunk + 1, place.offset - half};
  }
  std::vector<Due>& chunk = chunks_[place.chunk];
  chunk.insert(iterator_at(chunk, place.offset), due);
  ++size_;
  if (due.deadline_ms < now_ms_) ++passed_;
}

void Deadlines::erase(const Due& due) {
  const Place place = place_of(due);
  std::vector<Due>& chunk = chunks_[place.chunk];
  chunk.erase(iterator_at(chunk, place.offset));
  if (chunk.empty()) {
    chunks_.erase(iterator_at(chunks_, place.chunk));
  } else if (chunk.size() * 4 < chunk.capacity()) {
    chunk = std::vector<Due>(chunk);
  }
  --size_;
  if (due.deadline_ms < now_ms_) --passed_;
}

std::uint64_t Deadlines::count_between(std::int64_t from_ms, std::int64_t to_ms) const noexcept {
  const Place from = first_from(from_ms);
  const Place to = first_from(to_ms);
  std::uint64_t count = 0;
  for (std::size_t chunk = from.chunk; chunk < to.chunk; ++chunk) count += chunks_[chunk].size();
  return count + to.offset - from.offset;
}

void Deadlines::advance(std::int64_t now_ms) noexcept {
  if (now_ms <= now_ms_) return;
  passed_ += count_between(now_ms_, now_ms);
  now_ms_ = now_ms;
}

void Deadlines::rewind(std::int64_t now_ms) noexcept {
  if (now_ms >= now_ms_) return;
  passed_ -= count_between(now_ms, now_ms_);
  now_ms_ = now_ms;
}

Deadlines::Chunks Deadlines::take_all() {
  size_ = 0;
  passed_ = 0;
  return std::exchange(chunks_, {});
}

}  // namespace piccolo::store
