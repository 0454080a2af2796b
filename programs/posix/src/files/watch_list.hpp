#pragma once

// Who wants to know that something may have changed: that a file can be read now, for example.

#include <vector>

namespace piccolo::posix {

class WatchList;

// For a change that concerns all events of poll(2), such as a hang-up.
inline constexpr int any_event = ~0;
// For a change that only concerns blocked calls.
inline constexpr int no_event = 0;

class Watcher {
 public:
  // May be called without a reason, and must not add or remove watchers of the same list.
  virtual void changed() noexcept = 0;
  // For watchers that tell the events of poll(2) apart. Returning true says that an exclusive
  // watcher (EPOLLEXCLUSIVE) has woken a thread, so `may_be_woken` is false for the later ones.
  virtual bool happened(int /*events*/, bool /*may_be_woken*/) noexcept {
    changed();
    return false;
  }
  // The list ends before the watcher has left it.
  virtual void ended(WatchList& /*list*/) noexcept {}

 protected:
  ~Watcher() = default;
};

class WatchList {
 public:
  WatchList() = default;
  ~WatchList() {
    for (Watcher* const each : watchers_) each->ended(*this);
  }
  WatchList(const WatchList&) = delete;
  WatchList& operator=(const WatchList&) = delete;

  void add(Watcher& watcher) { watchers_.push_back(&watcher); }
  void remove(Watcher& watcher) noexcept { std::erase(watchers_, &watcher); }
  const std::vector<Watcher*>& all() const noexcept { return watchers_; }
  // A file names what is new: POLLIN when data has arrived, POLLOUT when a writer that had no room
  // has some again. Each notification is an edge for EPOLLET, and a SIGIO for O_ASYNC, so a file
  // must not notify more often than on Linux.
  void notify(int events = any_event) const noexcept {
    bool has_woken = false;
    for (Watcher* const each : watchers_) has_woken |= each->happened(events, !has_woken);
  }

 private:
  std::vector<Watcher*> watchers_;
};

}  // namespace piccolo::posix
