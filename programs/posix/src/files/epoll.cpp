#include "files/epoll.hpp"

#include <algorithm>
#include <iterator>

namespace piccolo::posix {
namespace {

constexpr std::uint32_t epoll_modes = EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP;
constexpr int most_epoll_levels = 5;

}  // namespace

Epoll::~Epoll() {
  for (const auto& [descriptor, interest] : by_descriptor_) detach(*interest);
}

// ---- interests ----

Epoll::Interest* Epoll::find(int descriptor, const File& file) noexcept {
  for (auto [each, end] = by_descriptor_.equal_range(descriptor); each != end; ++each) {
    if (&each->second->file == &file) return each->second;
  }
  return nullptr;
}

std::int64_t Epoll::add(int descriptor, File& file, const epoll_event& event) {
  constexpr std::uint32_t with_exclusive =
      EPOLLIN | EPOLLOUT | EPOLLERR | EPOLLHUP | EPOLLWAKEUP | EPOLLET | EPOLLEXCLUSIVE;
  auto* const nested = dynamic_cast<Epoll*>(&file);
  if ((event.events & EPOLLEXCLUSIVE) != 0 &&
      (nested != nullptr || (event.events & ~with_exclusive) != 0)) {
    return -EINVAL;
  }
  if (nested != nullptr &&
      (nested->contains(*this) || levels_above() + nested->levels_below() > most_epoll_levels)) {
    return -ELOOP;
  }
  if (find(descriptor, file) != nullptr) return -EEXIST;
  Interest& interest = idle_.emplace_back(*this, descriptor, file);
  interest.place = std::prev(idle_.end());
  interest.nested = nested;
  if (nested != nullptr) nested->parents_.push_back(this);
  by_descriptor_.emplace(descriptor, &interest);
  file.watchers.add(interest);
  set_event(interest, event);
  return 0;
}

std::int64_t Epoll::modify(int descriptor, const File& file, const epoll_event& event) {
  if ((event.events & EPOLLEXCLUSIVE) != 0) return -EINVAL;
  Interest* const interest = find(descriptor, file);
  if (interest == nullptr) return -ENOENT;
  if ((interest->event.events & EPOLLEXCLUSIVE) != 0) return -EINVAL;
  set_event(*interest, event);
  return 0;
}

std::int64_t Epoll::remove(int descriptor, const File& file) {
  Interest* const interest = find(descriptor, file);
  if (interest == nullptr) return -ENOENT;
  detach(*interest);
  forget(*interest);
  return 0;
}

void Epoll::set_event(Interest& interest, const epoll_event& event) {
  interest.event = event;
  interest.event.events |= EPOLLERR | EPOLLHUP;
  if (!interest.is_listed && interest.poll() != 0) enlist(interest);
}

// The file of the interest is still open.
void Epoll::detach(Interest& interest) noexcept {
  interest.file.watchers.remove(interest);
  if (interest.nested == nullptr) return;
  std::vector<const Epoll*>& parents = interest.nested->parents_;
  parents.erase(std::ranges::find(parents, this));
}

void Epoll::forget(Interest& interest) noexcept {
  auto entry = by_descriptor_.lower_bound(interest.descriptor);
  while (entry->second != &interest) ++entry;
  by_descriptor_.erase(entry);
  (interest.is_listed ? ready_ : idle_).erase(interest.place);
}

// ---- nesting ----

bool Epoll::contains(const Epoll& other) const noexcept {
  return this == &other ||
         std::ranges::any_of(other.parents_, [this](const Epoll* each) { return contains(*each); });
}

// Both count this one.
int Epoll::levels_below() const noexcept {
  int most = 0;
  for (const auto& [descriptor, interest] : by_descriptor_) {
    if (interest->nested != nullptr) most = std::max(most, interest->nested->levels_below());
  }
  return most + 1;
}

int Epoll::levels_above() const noexcept {
  int most = 0;
  for (const Epoll* const each : parents_) most = std::max(most, each->levels_above());
  return most + 1;
}

// ---- the ready list ----

std::uint32_t Epoll::Interest::poll() const {
  return static_cast<std::uint32_t>(with_both_names(file.ready())) & event.events;
}

bool Epoll::Interest::happened(int events, bool may_be_woken) noexcept {
  const std::uint32_t wanted = event.events & ~epoll_modes;
  if ((static_cast<std::uint32_t>(with_both_names(events)) & wanted) == 0) return false;
  const bool is_exclusive = (event.events & EPOLLEXCLUSIVE) != 0 && events != any_event;
  if (is_exclusive && !may_be_woken) return false;
  epoll.enlist(*this);
  return is_exclusive && !epoll.waiters.all().empty();
}

void Epoll::enlist(Interest& interest) noexcept {
  if (!interest.is_listed) ready_.splice(ready_.end(), idle_, interest.place);
  interest.is_listed = true;
  waiters.notify(POLLIN);
  watchers.notify(POLLIN);
}

void Epoll::unlist(Interest& interest) noexcept {
  idle_.splice(idle_.end(), ready_, interest.place);
  interest.is_listed = false;
}

std::span<const epoll_event> Epoll::collect(std::size_t most) {
  collected_.clear();
  for (auto next = ready_.begin(); next != ready_.end() && collected_.size() < most;) {
    Interest& interest = *next++;
    if (const std::uint32_t events = interest.poll(); events != 0) {
      collected_.push_back({events, interest.event.data});
    } else {
      unlist(interest);
    }
  }
  return collected_;
}

void Epoll::consume(std::size_t count) noexcept {
  for (; count > 0; --count) {
    Interest& interest = ready_.front();
    if ((interest.event.events & EPOLLONESHOT) != 0) interest.event.events &= epoll_modes;
    if ((interest.event.events & (EPOLLONESHOT | EPOLLET)) != 0) {
      unlist(interest);
    } else {
      ready_.splice(ready_.end(), ready_, interest.place);  // the others come first next time
    }
  }
}

}  // namespace piccolo::posix
