// Whether this member has everything that is committed. Subscribers depend on it.

#include <string>

#include "piccolo/core/with_timeout.hpp"
#include "replica/replica.hpp"

namespace piccolo::store {

Task<std::string> Replica::catch_up() {
  constexpr std::string_view position_request = "*1\r\n$9\r\n_POSITION\r\n";
  constexpr const char* behind =
      "TRYAGAIN This member has no leader, or has not caught up with it within `request_timeout`.";
  if (driver_.membership().was_removed()) co_return "ERR This member was removed from the store.";
  if (driver_.digests().is_outvoted())
    co_return "ERR A majority of the members has other data than this one.";
  Fiber* const fiber = co_await this_fiber();
  Deadline deadline(*fiber, env_.clock, config_.store.request_timeout);
  std::string text;
  Reply reply(text);
  co_await execute(Access::read, position_request, 1, reply);
  ReplyValue position;
  const auto length = parse_reply(text, position);
  if (!length || *length == 0) co_return behind;
  if (position.type != ReplyValue::Type::integer) co_return position.text;
  while (driver_.progress().is_loading ||
         driver_.progress().applied < static_cast<raft::Index>(position.integer)) {
    const auto slept = co_await env_.clock.sleep_for(config_.store.heartbeat / 10 + Duration(1));
    if (!slept) co_return behind;
  }
  co_return std::string();
}

}  // namespace piccolo::store
