#include "replica/refused_requests.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <utility>

#include "keyspace/call.hpp"
#include "piccolo/node/store/commands.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {

RefusedRequests::RefusedRequests(std::string_view requests, std::uint32_t version,
                                 std::string_view old_member, bool is_full) {
  const RequestLimits any_size{UINT32_MAX, UINT32_MAX};
  std::string text;
  Reply unread(text);
  std::size_t copied = 0;
  std::size_t at = requests.starts_with(long_part_request) ? long_part_request.size() : 0;
  for (RequestParser request; at < requests.size(); at += request.length()) {
    if (request.parse(requests.substr(at), any_size) != RequestParser::Status::complete) break;
    const Command* const command =
        request.size() == 0 ? nullptr : check_logged_request(request, unread);
    std::string error;
    if (command != nullptr && required_version(*command, request) > version) {
      needs_newer_version_ = true;
      error = fmt::format(
          "ERR this command needs data version {}, which the member {} has not announced. Upgrade "
          "all members, and start them. Nothing was changed.",
          required_version(*command, request), old_member);
    } else if (command != nullptr && is_full && command->has(command_flag::can_grow)) {
      error = out_of_quota;
    } else {
      ++accepted_count_;
      continue;
    }
    errors_.push_back({accepted_count_, std::move(error)});
    accepted_ += requests.substr(copied, at - copied);
    copied = at + request.length();
  }
  if (!errors_.empty()) accepted_ += requests.substr(copied);
}

void RefusedRequests::merge(std::string_view accepted_replies, Reply& replies) const {
  std::size_t passed = 0;
  std::size_t errors_left = errors_.size();
  for (const Error& error : errors_) {
    for (; passed < error.after; ++passed) {
      // Only the last requests can be put off, so the refused ones behind it must be, too.
      if (accepted_replies.starts_with(put_off_mark))
        return replies.encoded(std::string(accepted_replies.size() + errors_left, put_off_mark));
      replies.encoded(take_reply(accepted_replies));
    }
    replies.error(error.text);
    --errors_left;
  }
  replies.encoded(accepted_replies);
}

}  // namespace piccolo::store
