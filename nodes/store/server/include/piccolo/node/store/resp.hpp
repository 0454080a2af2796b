#pragma once

// RESP, the protocol of Redis. A request is an array of bulk strings:
//
//   "*2\r\n$3\r\nGET\r\n$5\r\ncolor\r\n"
//
// The store has no other encoding of commands: these bytes go from the client to the leader and
// into the replicated log, and are executed from there.

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/result.hpp"

namespace piccolo::store {

struct RequestLimits {
  std::size_t bytes = 16 << 20;  // of a whole request; less than 4 GiB
  std::size_t arguments = 65'536;
};

// The replies to the reads that a client sends together exceed this by one value at most.
inline constexpr std::size_t replies_bytes_max = std::size_t{256} << 20U;
// The same limit in some simulated runs.
inline constexpr std::size_t replies_bytes_min = 4000;

// Parses the request at the start of a buffer. It is reused for one request after the other, and
// then allocates nothing.
//
//   switch (parser.parse(buffer, limits)) {
//     case Status::complete:   execute(parser); buffer.remove_prefix(parser.length());
//     case Status::incomplete: read more behind the same bytes, then parse again
//     case Status::invalid:    reply.error(parser.error()); close the connection
//   }
class RequestParser {
 public:
  enum class Status : std::uint8_t { complete, incomplete, invalid };

  // After `incomplete`, `bytes` must begin with the same bytes as before, but may have moved. The
  // parser continues where it stopped.
  Status parse(std::string_view bytes, const RequestLimits& limits);

  // The rest is only valid after `complete`, and while `bytes` are unchanged.

  // The arguments; the first one is the name of the command. An empty request has none, and gets no
  // reply.
  std::size_t size() const noexcept { return arguments_.size(); }
  std::string_view operator[](std::size_t index) const noexcept {
    return {encoded_.data() + arguments_[index].offset, arguments_[index].size};
  }
  // The bytes that the request occupies in the buffer.
  std::size_t length() const noexcept { return length_; }
  // A command may also be a line of words, as people type it into telnet. It is converted.
  bool is_inline() const noexcept { return is_inline_; }
  // The request as an array: the bytes in the buffer, or the converted line.
  std::string_view encoded() const noexcept { return encoded_; }

  // After `invalid`: the text for `Reply::error`, as Redis words it.
  const std::string& error() const noexcept { return error_; }
  // After `invalid`: whether only the limits forbid it.
  bool is_too_large() const noexcept { return is_too_large_; }

 private:
  struct Argument {
    std::uint32_t offset;
    std::uint32_t size;
  };

  void restart() noexcept;
  Status parse_array(const RequestLimits& limits);
  Status parse_argument(const RequestLimits& limits);
  Status parse_inline(std::string_view bytes, const RequestLimits& limits);
  Status parse_number(std::size_t from, std::int64_t& number, const char* what);
  Status parse_any_number(std::size_t from, std::int64_t& number, const char* what);
  Status refuse(std::string_view why);
  Status refuse_size(const char* why, std::size_t limit, const char* unit);

  std::vector<Argument> arguments_;
  std::string_view encoded_;
  std::size_t at_ = 0;       // everything before it is parsed
  std::size_t missing_ = 0;  // arguments
  std::size_t length_ = 0;
  bool is_inline_ = false;
  bool is_too_large_ = false;
  std::string line_;  // converted
  std::string error_;
};

// Appends a request. For clients.
void append_request(std::string& to, std::span<const std::string_view> arguments);
inline void append_request(std::string& to, std::initializer_list<std::string_view> arguments) {
  append_request(to, std::span(arguments.begin(), arguments.size()));
}

// Encodes replies, and appends them to a string. The client chooses the protocol with HELLO: 2,
// which is the default, or 3.
class Reply {
 public:
  explicit Reply(std::string& to, int protocol = 2) noexcept : to_(to), protocol_(protocol) {}

  int protocol() const noexcept { return protocol_; }
  // Everything that was appended so far, and what the string had before.
  const std::string& bytes() const noexcept { return to_; }

  // The owner can fetch replies to reads in parts: a keyspace may put off the last requests, and
  // append a mark for each. A `Database` passes the marks on.
  void allow_parts() noexcept { allows_parts_ = true; }
  bool allows_parts() const noexcept { return allows_parts_; }

  // A keyspace puts about so many bytes of long values into the replies of one call, and errors in
  // place of further ones.
  void limit_values(std::size_t bytes) noexcept { value_bytes_ = bytes; }
  std::size_t value_bytes() const noexcept { return value_bytes_; }

  // The `Keyspace::work` that was done for these replies, so that the owner can throttle its
  // client.
  void add_work(std::uint64_t work) noexcept { work_ += work; }
  std::uint64_t work() const noexcept { return work_; }

  void simple(std::string_view text);  // without line breaks
  void ok() { to_ += "+OK\r\n"; }
  // Begins with a code: "ERR syntax error". Line breaks become spaces.
  void error(std::string_view text);
  void integer(std::int64_t value);
  void bulk(std::string_view value);
  void real(double value);            // with 17 digits; a bulk string in RESP2
  void text(std::string_view value);  // a bulk string for people
  void null();
  void null_array();
  void push(std::size_t items);   // like `array`, for what a subscriber gets
  void array(std::size_t items);  // the items follow
  void map(std::size_t pairs);    // a key and a value for each pair follow
  // Removes what was appended after `bytes()` had this size.
  void truncate(std::size_t size) { to_.resize(size); }
  // Replies that another node has encoded for the same protocol.
  void encoded(std::string_view replies) { to_ += replies; }

 private:
  void header(char type, std::uint64_t number);

  std::string& to_;
  int protocol_;
  bool allows_parts_ = false;
  std::size_t value_bytes_ = SIZE_MAX;
  std::uint64_t work_ = 0;
};

// A reply as a client sees it.
struct ReplyValue {
  enum class Type : std::uint8_t { null, simple, error, integer, bulk, array, map };
  Type type = Type::null;
  std::int64_t integer = 0;
  std::string text;               // of simple strings, errors and bulk strings
  std::vector<ReplyValue> items;  // of an array; of a map, keys and values in turn
};

// Parses the reply at the start of `bytes`. Returns its length, or 0 if it is incomplete. Fails
// with `damaged_data` if it is not a reply that `Reply` encodes.
Result<std::size_t> parse_reply(std::string_view bytes, ReplyValue& into);

}  // namespace piccolo::store
