#pragma once

// The compressed headers of HTTP/2, decoded by nghttp2.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

struct nghttp2_hd_inflater;  // NOLINT(readability-identifier-naming): the name is nghttp2's

namespace piccolo::sim::traffic {

struct HeaderField {
  std::string name;
  std::string value;
};

// Of one direction. It must see all blocks, because each can refer to the earlier ones.
class HpackDecoder {
 public:
  HpackDecoder();

  // Nothing if the block is invalid. Of more than `header_bytes_max`, it leaves out the rest.
  std::optional<std::vector<HeaderField>> decode(std::string_view block);

 private:
  std::unique_ptr<nghttp2_hd_inflater, void (*)(nghttp2_hd_inflater*)> inflater_;
};

}  // namespace piccolo::sim::traffic
