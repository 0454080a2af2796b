// Reads whose replies are divided into parts (protocol/parts.hpp).

#include <algorithm>
#include <cstdint>
#include <string>

#include "keyspace/executor.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {

bool Executor::makes_parts() const noexcept {
  // Members of the first version would pass the marks on to their clients.
  return upgrade_ == Keyspace::Upgrade::on_demand ||
         content_.counters().version > first_data_version;
}

void Executor::execute_part(std::string_view requests, Reply& replies,
                            std::size_t longest_replies) {
  constexpr std::uint64_t work_in_part = 1 << 20;
  const bool is_long = requests.starts_with(long_part_request);
  if (is_long) requests.remove_prefix(long_part_request.size());
  const std::size_t begin = replies.bytes().size();
  // Simulations have a small `longest_replies`, and so get small parts.
  const std::size_t part_end =
      begin + std::min(is_long ? long_part_bytes : short_part_bytes, longest_replies / 8);
  const std::size_t replies_end = begin + std::min(longest_replies, 2 * request_bytes_);
  const std::uint64_t work_end = content_.work() + work_in_part;
  is_in_part_ = true;
  part_end_ = is_long ? SIZE_MAX : part_end;
  for (std::string_view rest = requests; !rest.empty(); requests = rest) {
    const std::size_t before = replies.bytes().size();
    is_put_off_ = before >= part_end || content_.work() >= work_end;
    if (!is_put_off_) execute_first(rest, replies, replies_end);
    if (is_put_off_ || replies.bytes().size() > part_end_) {
      replies.truncate(before);
      break;
    }
    part_end_ = part_end;
  }
  is_in_part_ = false;
  is_put_off_ = false;
  part_end_ = SIZE_MAX;
  while (take_request(requests, request_)) replies.encoded({&put_off_mark, 1});
}

bool Call::put_off() const noexcept {
  if (executor.is_in_part_ && origin == Origin::client) executor.is_put_off_ = true;
  return executor.is_put_off_;
}

}  // namespace piccolo::store
