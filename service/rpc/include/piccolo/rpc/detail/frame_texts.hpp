#pragma once

// The frames of one connection as text: `#3 Put ["key", 7]`, and `#3 Put reply 12`.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "piccolo/rpc/detail/message_shapes.hpp"
#include "piccolo/rpc/detail/wire.hpp"

namespace piccolo::rpc::detail {

inline std::string error_text(const Frame& frame) {
  if (frame.origin == Origin::rpc) return std::string(rpc_error_name(frame.code));
  const bool is_posix = frame.origin == Origin::posix;
  return error_name({frame.code, is_posix ? std::generic_category() : piccolo_category()});
}

// Only a request has a name on the wire, so this remembers it for the later frames of its call or
// stream.
class FrameTexts {
 public:
  Shape shape_of_body(const Frame& frame, bool is_from_client) const {
    const auto found = known_requests().find(name_of(frame));
    if (found == known_requests().end()) return nullptr;
    if (frame.is_request()) return found->second.request;
    return is_from_client ? found->second.from_client : found->second.from_server;
  }

  // Call it once for each frame, in order. `body` is the text of the frame's body.
  std::string text(const Frame& frame, std::string_view body) {
    if (frame.kind == Kind::heartbeat) return "heartbeat";
    std::string text = "#" + std::to_string(frame.id);
    if (frame.kind == Kind::goodbye) return "goodbye after " + text;
    if (frame.kind == Kind::open) text += " open";
    const std::string action = action_of(frame);
    for (const std::string_view each : {name_of(frame), std::string_view(action), body}) {
      if (!each.empty()) text.append(" ").append(each);
    }
    if (frame.kind == Kind::reply || frame.kind == Kind::error) names_.erase(frame.id);
    if (frame.is_request()) names_[frame.id] = frame.name;
    if (names_.size() > names_max) names_.erase(names_.begin());
    return text;
  }

 private:
  static constexpr std::size_t names_max = 1000;

  static std::string action_of(const Frame& frame) {
    if (frame.kind == Kind::error) return "error " + error_text(frame);
    if (frame.kind == Kind::credit) return "credit " + std::to_string(frame.credit_bytes);
    if (frame.kind == Kind::reply) return "reply";
    if (frame.kind == Kind::cancel) return "cancel";
    if (frame.kind == Kind::data) return "message";
    return frame.kind == Kind::end ? "end" : "";
  }

  std::string_view name_of(const Frame& frame) const {
    if (frame.is_request()) return frame.name;
    const auto found = names_.find(frame.id);
    return found == names_.end() ? std::string_view() : found->second;
  }

  std::map<std::uint64_t, std::string> names_;  // by the id of the request
};

}  // namespace piccolo::rpc::detail
