#pragma once

// The store's own code decides where WATCH or `math.random` leaves a choice. Only then does it
// execute the requests so far.

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/assert.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::sim {

class Referee {
 public:
  // It begins with the data of `earlier`, which it does not change.
  explicit Referee(Referee* earlier = nullptr) noexcept : earlier_(earlier) {}

  // The bytes must stay.
  void add(std::string_view request) { unknown_.push_back(request); }

  // To the latest request.
  std::string reply() {
    if (!keyspace_) begin();
    std::string text;
    for (const std::string_view request : std::exchange(unknown_, {})) {
      text.clear();
      store::Reply reply(text);
      keyspace_->execute(request, reply);
    }
    return text;
  }

 private:
  void begin() {
    keyspace_ = std::make_unique<store::Keyspace>(0, store::replies_bytes_max, 1);
    if (earlier_ == nullptr) return;
    earlier_->reply();
    earlier_->keyspace_->begin_snapshot();
    for (std::string slice; earlier_->keyspace_->next_slice(slice); slice.clear()) {
      const bool is_restored = keyspace_->restore(slice).has_value();
      PICCOLO_ASSERT(is_restored, "the referee cannot read its own snapshot");
    }
  }

  Referee* earlier_;
  std::unique_ptr<store::Keyspace> keyspace_;
  std::vector<std::string_view> unknown_;
};

}  // namespace piccolo::sim
