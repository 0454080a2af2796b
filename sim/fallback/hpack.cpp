// Without nghttp2, HTTP/2 is shown as an unknown protocol from its first headers on.

#include "trace/traffic/hpack.hpp"

namespace piccolo::sim::traffic {

HpackDecoder::HpackDecoder() : inflater_(nullptr, nullptr) {}

// NOLINTNEXTLINE(readability-convert-member-functions-to-static): the real one has state
std::optional<std::vector<HeaderField>> HpackDecoder::decode(std::string_view /*block*/) {
  return std::nullopt;
}

}  // namespace piccolo::sim::traffic
