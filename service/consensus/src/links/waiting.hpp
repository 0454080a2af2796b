#pragma once

// Tasks that wait for something with a number, such as a reply.

#include <cstdint>
#include <map>

#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::consensus::link {

template <class T>
using Waiting = std::multimap<std::uint64_t, Mailbox<T>*>;

// Waits until someone sends a value to the mailbox of this number, or closes it. `waiting` must
// outlive the task.
template <class T>
Task<Result<T>> wait_for(Waiting<T>& waiting, std::uint64_t number) {
  struct Place {
    Place(Waiting<T>& in, std::uint64_t at, Mailbox<T>& mailbox)
        : waiting(in), self(in.emplace(at, &mailbox)) {}
    ~Place() { waiting.erase(self); }
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;
    Waiting<T>& waiting;
    typename Waiting<T>::iterator self;
  };
  Mailbox<T> mailbox(1);
  const Place place(waiting, number, mailbox);
  co_return co_await mailbox.receive();
}

}  // namespace piccolo::consensus::link
