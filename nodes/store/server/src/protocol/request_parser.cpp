#include <fmt/format.h>

#include <algorithm>

#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"
#include "protocol/inline_request.hpp"

namespace piccolo::store {
namespace {

using Status = RequestParser::Status;

constexpr std::size_t longest_number = 20;  // characters, with a minus sign
constexpr std::size_t line_end = 2;         // "\r\n"
constexpr std::size_t longest_line = 64 << 10;
// Beyond these, the error has exactly the words of Redis.
constexpr std::int64_t longest_array_in_redis = INT32_MAX;
constexpr std::int64_t longest_bulk_in_redis = 512 << 20;
// A request with more arguments than this does not keep its memory.
constexpr std::size_t usual_arguments = 1024;

}  // namespace

void RequestParser::restart() noexcept {
  arguments_.clear();
  if (arguments_.capacity() > usual_arguments) arguments_.shrink_to_fit();
  at_ = 0;
  missing_ = 0;
  length_ = 0;
  is_inline_ = false;
}

Status RequestParser::refuse(std::string_view why) {
  at_ = 0;
  is_too_large_ = false;
  error_ = fmt::format("ERR Protocol error: {}", why);
  return Status::invalid;
}

Status RequestParser::refuse_size(const char* why, std::size_t limit, const char* unit) {
  refuse(fmt::format("{}: a command has at most {} {}", why, limit, unit));
  is_too_large_ = true;
  return Status::invalid;
}

Status RequestParser::parse(std::string_view bytes, const RequestLimits& limits) {
  if (at_ == 0) restart();
  if (bytes.empty()) return Status::incomplete;
  if (bytes.front() != '*') return parse_inline(bytes, limits);
  encoded_ = bytes;
  const Status status = parse_array(limits);
  if (status != Status::complete) return status;
  length_ = at_;
  encoded_ = bytes.substr(0, at_);
  at_ = 0;
  return status;
}

Status RequestParser::parse_array(const RequestLimits& limits) {
  if (at_ == 0) {
    std::int64_t count = 0;
    const Status status = parse_number(1, count, "invalid multibulk length");
    if (status != Status::complete) return status;
    if (count > static_cast<std::int64_t>(limits.arguments)) {
      if (count > longest_array_in_redis) return refuse("invalid multibulk length");
      return refuse_size("invalid multibulk length", limits.arguments, "arguments");
    }
    missing_ = static_cast<std::size_t>(std::max<std::int64_t>(count, 0));
  }
  for (; missing_ > 0; --missing_) {
    const Status status = parse_argument(limits);
    if (status != Status::complete) return status;
  }
  return Status::complete;
}

// Parses "$5\r\ncolor\r\n" at `at_`, or nothing.
inline Status RequestParser::parse_argument(const RequestLimits& limits) {
  const std::size_t begin = at_;
  if (begin == encoded_.size()) return Status::incomplete;
  if (encoded_[begin] != '$') {
    return refuse(fmt::format("expected '$', got '{}'", encoded_[begin]));
  }
  std::int64_t size = 0;
  const Status status = parse_number(begin + 1, size, "invalid bulk length");
  if (status != Status::complete) return status;
  const std::size_t offset = at_;
  if (size < 0 || offset + static_cast<std::uint64_t>(size) + line_end > limits.bytes) {
    if (size < 0 || size > longest_bulk_in_redis) return refuse("invalid bulk length");
    return refuse_size("invalid bulk length", limits.bytes, "bytes");
  }
  const std::size_t end = offset + static_cast<std::size_t>(size);
  if (encoded_.size() < end + line_end) {
    at_ = begin;
    return Status::incomplete;
  }
  if (encoded_[end] != '\r' || encoded_[end + 1] != '\n') return refuse("invalid bulk length");
  arguments_.push_back({static_cast<std::uint32_t>(offset), static_cast<std::uint32_t>(size)});
  at_ = end + line_end;
  return Status::complete;
}

// Parses "5\r\n", and sets `at_` behind it.
inline Status RequestParser::parse_number(std::size_t from, std::int64_t& number,
                                          const char* what) {
  // The common case, for speed: a transaction is parsed several times.
  constexpr std::size_t usual_digits = 8;
  if (encoded_.size() - from >= usual_digits + line_end && encoded_[from] != '0') {
    const char* const first = encoded_.data() + from;
    std::size_t digits = 0;
    for (number = 0; digits < usual_digits && first[digits] >= '0' && first[digits] <= '9';
         ++digits)
      number = 10 * number + (first[digits] - '0');
    if (digits > 0 && first[digits] == '\r' && first[digits + 1] == '\n') {
      at_ = from + digits + line_end;
      return Status::complete;
    }
  }
  return parse_any_number(from, number, what);
}

Status RequestParser::parse_any_number(std::size_t from, std::int64_t& number, const char* what) {
  const std::string_view rest = encoded_.substr(from, longest_number + line_end);
  const std::size_t size = std::min(rest.find('\r'), rest.size());
  if (size > longest_number) return refuse(what);
  if (size + line_end > rest.size()) return Status::incomplete;
  if (rest[size + 1] != '\n' || !parse_integer(rest.substr(0, size), number)) return refuse(what);
  at_ = from + size + line_end;
  return Status::complete;
}

Status RequestParser::parse_inline(std::string_view bytes, const RequestLimits& limits) {
  const std::size_t end = bytes.substr(0, longest_line).find('\n');
  if (end == std::string_view::npos) {
    return bytes.size() < longest_line ? Status::incomplete : refuse("too big inline request");
  }
  std::string_view line = bytes.substr(0, end);
  if (line.ends_with('\r')) line.remove_suffix(1);
  line_.clear();
  if (!convert_inline(line, line_)) return refuse("unbalanced quotes in request");
  const Status status = parse(line_, limits);
  length_ = end + 1;
  is_inline_ = true;
  return status;
}

}  // namespace piccolo::store
