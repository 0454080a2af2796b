#pragma once

// The watches that wait at the leader. Those with the same query share one condition and one reply.

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/core/changes.hpp"
#include "protocol.hpp"

namespace piccolo::replication::detail {

class Watches {
 public:
  struct Shared {
    std::size_t request = 0;
    std::string body;
    std::function<bool()> condition;
    std::size_t decoded_bytes = 0;  // the memory of the decoded query, which `condition` holds
    std::size_t waiting = 0;
    std::size_t place = 0;         // in the list, until it has an answer
    std::optional<Answer> answer;  // then it is no longer listed
    Changes answered;
  };

  // One watch waits while this exists.
  class Ticket {
   public:
    // `condition` is dropped if an equal watch is waiting.
    Ticket(Watches& watches, std::size_t request, std::string_view body,
           std::function<bool()> condition, std::size_t decoded_bytes);
    ~Ticket();
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;

    Shared& shared() const noexcept { return *shared_; }

   private:
    Watches& watches_;
    std::shared_ptr<Shared> shared_;
  };

  std::size_t size() const noexcept { return size_; }
  std::size_t bytes() const noexcept { return bytes_; }
  // Equal watches share one decoded query, so it counts once.
  std::size_t decoded_bytes() const noexcept { return decoded_bytes_; }
  bool empty() const noexcept { return all_.empty(); }
  bool contains(std::size_t request, std::string_view body) const {
    return by_query_.contains({request, body});
  }

  // Calls `answer_of` for each query, and ends the watches for which it returns an answer.
  template <class AnswerOf>
  void answer(const AnswerOf& answer_of) {
    for (std::size_t place = all_.size(); place > 0; --place) {
      Shared& each = *all_[place - 1];
      std::optional<Answer> found = answer_of(each);
      if (!found) continue;
      each.answer = std::move(found);
      each.answered.notify();
      unlist(each);
    }
  }

 private:
  void unlist(Shared& shared) noexcept;

  std::vector<Shared*> all_;  // their tickets own them
  std::map<std::pair<std::size_t, std::string_view>, std::weak_ptr<Shared>> by_query_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  std::size_t decoded_bytes_ = 0;
};

}  // namespace piccolo::replication::detail
