#include "request_marks.hpp"

#include <algorithm>
#include <bit>

#include "piccolo/core/random.hpp"

namespace piccolo::programs {
namespace {

bool is_part_of_value(char each) noexcept {
  return (each >= '0' && each <= '9') || (each >= 'a' && each <= 'z') ||
         (each >= 'A' && each <= 'Z') || each == '-';
}

}  // namespace

std::string shape_of_request(std::string_view text) {
  constexpr std::size_t sha1_digits = 40;
  std::string shape;
  while (!text.empty()) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if_not(text, is_part_of_value) - text.begin());
    const std::string_view word = text.substr(0, std::max<std::size_t>(size, 1));
    const bool is_value =
        word.find_first_of("0123456789") != std::string_view::npos && size != sha1_digits;
    shape += is_value ? "#" : word;
    text.remove_prefix(word.size());
  }
  return shape;
}

RequestMarks marks_of_request(HostPair hosts, std::string_view text, std::size_t bytes) {
  constexpr std::size_t characters_max = 4096;
  const std::uint64_t link = mix(hosts.caller, hosts.server);
  if (text.empty()) {
    const auto magnitude = static_cast<std::uint64_t>(std::bit_width(bytes));
    return {link, mix(link, magnitude), mix(link, bytes)};
  }
  text = text.substr(0, characters_max);
  const std::string shape = shape_of_request(text);
  const std::string_view kind = std::string_view(shape).substr(0, shape.find_first_of(" \r\n"));
  return {mix(link, site_hash(kind)), mix(link, site_hash(shape)), mix(link, site_hash(text))};
}

// A test can send the same request as a poller, and a worker does more than to poll. So it also
// matters what the connection has been used for.
PassReader::Place PassReader::read(SuiteRequest& request) {
  constexpr std::uint32_t polls_of_poller = 3;
  constexpr Duration rest = std::chrono::milliseconds(20);
  if (!sweep_->links.contains({request.hosts.caller, request.hosts.server})) return Place::ignored;
  RequestMarks& marks = request.marks;
  Stream& stream = streams_[request.connection];
  marks.is_handshake =
      !stream.has_other_request && stream.polls == 0 && sweep_->handshakes.contains(marks.shape);
  if (sweep_->polls.contains(marks.shape) &&
      (!stream.has_other_request || stream.polls >= polls_of_poller)) {
    ++stream.polls;
    return Place::unordered;
  }
  if (sweep_->is_by_kind) return Place::unordered;
  marks.has_new_text = texts_.insert(marks.text).second;
  marks.follows_rest = previous_ && request.at - *previous_ >= rest;
  if (!marks.is_handshake) {
    stream.has_other_request = true;
    previous_ = request.at;
  }
  return Place::ordered;
}

}  // namespace piccolo::programs
