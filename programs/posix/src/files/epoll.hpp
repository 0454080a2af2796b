#pragma once

// epoll(7). As in the kernel, an event of a wanted kind puts a file on the ready list, and only the
// files on that list are polled. An interest belongs to an open file and the descriptor that added
// it, and lasts until the last descriptor of the file is closed.

#include <sys/epoll.h>

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <vector>

#include "files/anonymous_file.hpp"

namespace piccolo::posix {

// poll(2) has two names for each direction: POLLIN and POLLRDNORM, POLLOUT and POLLWRNORM.
constexpr int with_both_names(int events) noexcept {
  return events | ((events & POLLIN) != 0 ? POLLRDNORM : 0) |
         ((events & POLLOUT) != 0 ? POLLWRNORM : 0);
}

class Epoll final : public AnonymousFile {
 public:
  Epoll() noexcept : AnonymousFile(0) {}
  ~Epoll() override;

  // epoll_ctl(2).
  std::int64_t add(int descriptor, File& file, const epoll_event& event);
  std::int64_t modify(int descriptor, const File& file, const epoll_event& event);
  std::int64_t remove(int descriptor, const File& file);

  // The first events that are ready. They stay so until `consume` says that they were delivered.
  std::span<const epoll_event> collect(std::size_t most);
  void consume(std::size_t count) noexcept;

  const char* anonymous_name() const noexcept override { return "[eventpoll]"; }
  int ready() override { return collect(1).empty() ? 0 : POLLIN; }

  WatchList waiters;  // threads in epoll_wait(2)

 private:
  struct Interest;
  using Place = std::list<Interest>::iterator;
  struct Interest final : Watcher {
    Interest(Epoll& of, int number, File& in) noexcept : epoll(of), descriptor(number), file(in) {}
    void changed() noexcept override { happened(any_event, true); }
    bool happened(int events, bool may_be_woken) noexcept override;
    void ended(WatchList& /*list*/) noexcept override { epoll.forget(*this); }
    std::uint32_t poll() const;

    Epoll& epoll;
    const int descriptor;
    File& file;
    Epoll* nested = nullptr;  // the same file, if it is an epoll
    epoll_event event{};
    Place place;  // in `ready_` or `idle_`
    bool is_listed = false;
  };

  Interest* find(int descriptor, const File& file) noexcept;
  void set_event(Interest& interest, const epoll_event& event);
  void enlist(Interest& interest) noexcept;
  void unlist(Interest& interest) noexcept;
  void detach(Interest& interest) noexcept;
  void forget(Interest& interest) noexcept;
  bool contains(const Epoll& other) const noexcept;
  int levels_below() const noexcept;
  int levels_above() const noexcept;

  std::list<Interest> ready_;
  std::list<Interest> idle_;
  std::multimap<int, Interest*> by_descriptor_;
  std::vector<const Epoll*> parents_;
  std::vector<epoll_event> collected_;
};

}  // namespace piccolo::posix
