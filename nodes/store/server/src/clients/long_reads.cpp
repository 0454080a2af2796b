// Reads that the database has put off, because their replies are long (protocol/parts.hpp).

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "clients/client.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

constexpr std::size_t keys_in_part = 1000;
constexpr std::size_t bytes_per_collected_value = 64;

// Removes the marks, and returns their number.
std::size_t take_put_off(std::string& replies) {
  const std::size_t end = replies.find_last_not_of(put_off_mark) + 1;
  const std::size_t marks = replies.size() - end;
  replies.resize(end);
  return marks;
}

std::string reply_too_long() {
  return fmt::format("ERR too many long values: a reply has at most {} MiB",
                     replies_bytes_max >> 20U);
}

// The values of an MGET, each with the token that tells whether it is still the present one.
class CollectedValues {
 public:
  explicit CollectedValues(const RequestParser& mget)
      : values(mget.size() - 1),
        bytes(values.size() * bytes_per_collected_value),
        mget_(mget),
        tokens_(values.size(), -1) {}

  std::string request(std::size_t begin, std::size_t end, std::size_t most_bytes) const {
    std::string text;
    Reply words(text);
    words.array(2 + 2 * (end - begin));
    words.bulk("_PART");
    words.bulk(fmt::format_int(most_bytes).c_str());
    for (std::size_t index = begin; index < end; ++index) {
      words.bulk(mget_[index + 1]);
      words.bulk(fmt::format_int(tokens_[index]).c_str());
    }
    return text;
  }

  // Returns the position up to which the values were the present ones.
  std::size_t take(std::size_t begin, ReplyValue& part) {
    for (std::size_t item = 1; item + 2 < part.items.size(); item += 3) {
      const std::size_t index = begin + static_cast<std::size_t>(part.items[item].integer);
      tokens_.at(index) = part.items[item + 1].integer;
      ReplyValue& fresh = part.items[item + 2];
      std::optional<std::string>& value = values[index];
      bytes += fresh.text.size() - (value ? value->size() : 0);
      if (fresh.type == ReplyValue::Type::null) {
        value.reset();
      } else {
        value.emplace(std::move(fresh.text));
      }
    }
    return begin + static_cast<std::size_t>(part.items.at(0).integer);
  }

  std::deque<std::optional<std::string>> values;
  std::size_t bytes;

 private:
  const RequestParser& mget_;
  std::vector<std::int64_t> tokens_;
};

class LongReadPermit {
 public:
  explicit LongReadPermit(Port& port) noexcept : port_(port) {}
  ~LongReadPermit() { port_.long_reads.try_send(Port::Permit()); }
  LongReadPermit(const LongReadPermit&) = delete;
  LongReadPermit& operator=(const LongReadPermit&) = delete;

 private:
  Port& port_;
};

}  // namespace

// The replies end with marks for the last of these requests.
Task<void> Client::finish_reads(std::string_view requests, std::size_t count) {
  std::string& bytes = connection_.replies();
  RequestParser first;
  bool is_long = false;
  for (std::size_t left = take_put_off(bytes); left > 0;) {
    const bool is_stuck = left >= count;
    for (; count > left; --count) take_request(requests, first);
    pace_.add(short_part_bytes / 2);
    co_await send_if_due();
    std::string_view rest = requests;
    if (!is_served() || !take_request(rest, first)) co_return;
    const bool is_mget = is_word(first[0], "mget");
    if (is_stuck && is_mget) {
      co_await get_in_parts(first);
    } else if (is_stuck && is_long) {
      co_await list_in_parts(first[first.size() - 1]);
    } else {
      is_long = (is_stuck || is_long) && !is_mget;
      if (is_long) {
        co_await read_long(requests, count, bytes);
      } else {
        co_await execute_reads(requests, count, bytes);
      }
      left = take_put_off(bytes);
      continue;
    }
    part_bytes_ = 0;
    is_long = false;
    left = count - 1;
  }
}

Task<void> Client::read_one(std::string_view request, std::string& to) {
  co_await execute_reads(request, 1, to);
  if (take_put_off(to) > 0) co_await read_long(request, 1, to);
}

Task<void> Client::execute_reads(std::string_view requests, std::size_t count, std::string& to) {
  const std::size_t begin = to.size();
  Reply replies(to, session_.protocol);
  replies.allow_parts();
  co_await port_.database.execute(Access::read, requests, count, replies);
  count_reads(count, replies, begin);
}

// Appends nothing if the client is dismissed meanwhile.
Task<void> Client::read_long(std::string_view requests, std::size_t count, std::string& to) {
  const auto permitted = co_await port_.long_reads.receive();
  if (!permitted) co_return;
  const LongReadPermit permit(port_);
  const std::string request = std::string(long_part_request).append(requests);
  const std::size_t begin = to.size();
  co_await execute_reads(request, count, to);
  account();
  if (!is_served()) to.resize(begin);
}

// False if the client is dismissed, or has got an error as its reply.
Task<bool> Client::read_part(std::string_view request, ReplyValue& part) {
  std::string answer;
  co_await read_long(request, 1, answer);
  const auto length = parse_reply(answer, part);
  if (!length || *length == 0 || part.type != ReplyValue::Type::array) {
    connection_.replies() += answer;
    co_return false;
  }
  pace_.add(short_part_bytes + answer.size());
  co_return true;
}

// First fetches the values a few at a time. Then asks for those that have changed since, until they
// fit into one reply. So the result is the state at the moment of that last request.
Task<void> Client::get_in_parts(const RequestParser& mget) {
  CollectedValues collected(mget);
  const std::size_t keys = collected.values.size();
  std::size_t fetched = 0;
  for (std::size_t most_bytes = long_part_bytes; most_bytes <= whole_reply_bytes_max;) {
    const bool is_check = fetched >= keys;
    const std::size_t begin = is_check ? 0 : fetched;
    const std::size_t end = is_check ? keys : std::min(keys, begin + keys_in_part);
    const std::string request = collected.request(begin, end, most_bytes);
    ReplyValue part;
    const bool has_part = co_await read_part(request, part);
    if (!has_part) co_return;
    const std::size_t reached = collected.take(begin, part);
    part_bytes_ = collected.bytes;
    if (part_bytes_ > replies_bytes_max) co_return connection_.reply().error(reply_too_long());
    if (begin == 0 && reached == keys) co_return co_await send_values(collected.values);
    fetched = std::max(fetched, reached);
    if (is_check) most_bytes *= 2;
    co_await send_if_due();
    if (!is_served()) co_return;
  }
  connection_.reply().error(fmt::format(
      "TRYAGAIN More than {} MiB of these values keep changing while they are read. Ask for fewer.",
      whole_reply_bytes_max >> 20U));
}

// KEYS as a SCAN, which returns no key twice.
Task<void> Client::list_in_parts(std::string_view pattern) {
  const std::string count = std::to_string(keys_in_part);
  Values keys;
  for (std::string cursor = "0";;) {
    std::string request;
    append_request(request, {"SCAN", cursor, "MATCH", pattern, "COUNT", count});
    ReplyValue part;
    const bool has_part = co_await read_part(request, part);
    if (!has_part) co_return;
    cursor = part.items.at(0).text;
    for (ReplyValue& key : part.items.at(1).items) {
      part_bytes_ += key.text.size() + bytes_per_collected_value;
      keys.emplace_back(std::move(key.text));
    }
    if (part_bytes_ > replies_bytes_max) co_return connection_.reply().error(reply_too_long());
    if (cursor == "0") co_return co_await send_values(keys);
    co_await send_if_due();
    if (!is_served()) co_return;
  }
}

Task<void> Client::send_values(Values& values) {
  account();
  if (!is_served()) co_return;
  connection_.reply().array(values.size());
  is_in_reply_ = true;
  for (; !values.empty(); values.pop_front()) {
    if (connection_.replies().size() >= short_part_bytes) co_await send_if_due();
    if (!is_served()) co_return;
    const std::optional<std::string>& value = values.front();
    if (value) {
      connection_.reply().bulk(*value);
    } else {
      connection_.reply().null();
    }
    part_bytes_ -= (value ? value->size() : 0) + bytes_per_collected_value;
  }
  is_in_reply_ = false;
}

}  // namespace piccolo::store
