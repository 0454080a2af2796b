#pragma once

// The replies to an entry are all built in one step, before their connections can count them
// against `client_buffer_bytes`, or be closed for them. So a step builds no more than is left.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

class ReplyBudget {
 public:
  void begin_step(std::uint64_t limit, std::uint64_t used) noexcept {
    left_ = limit - std::min(limit, used);
  }

  // The effect of the requests does not depend on the budget.
  void execute(Keyspace& keyspace, std::string_view requests, Reply& replies) {
    const std::size_t before = replies.bytes().size();
    replies.limit_values(left_ / 2);  // a string can have twice the capacity that it needs
    keyspace.execute(requests, replies);
    replies.limit_values(SIZE_MAX);
    left_ -= std::min<std::uint64_t>(left_, 2 * (replies.bytes().size() - before));
  }

 private:
  std::uint64_t left_ = UINT64_MAX;
};

}  // namespace piccolo::store
