#pragma once

// gRPC's statuses, and its messages as protobuf without a schema: `{1: "order-7", 2: {1: 30}}`.

#include <cstddef>
#include <string>
#include <string_view>

#include "trace/traffic/http_parts.hpp"

namespace piccolo::sim::traffic {

bool is_grpc_content_type(std::string_view type);
// Fields have no names on the wire, so only the method can tell that they are credentials.
bool is_grpc_login(std::string_view path);

struct GrpcStatus {
  std::string name;  // "NOT_FOUND"
  bool is_error = true;
  bool is_client_error = false;
};
GrpcStatus grpc_status_of(std::string_view code);
// The value of `grpc-message` without its percent-encoding.
std::string grpc_message_of(std::string_view encoded);

// The messages of one direction of a call.
class GrpcBody {
 public:
  // Adds each message that is now whole to the `body` and the `content` of `parts`.
  void add(std::string_view bytes, HttpParts& parts);
  // The same for one message without its prefix.
  void add_message(std::string_view bytes, bool is_compressed, HttpParts& parts);
  // Frees the message that is not whole yet, and shows it as its size.
  void skip_message(HttpParts& parts);

  std::size_t buffered() const noexcept { return buffer_.size(); }
  bool has_message() const noexcept { return has_message_; }
  bool has_binary() const noexcept { return has_binary_; }
  bool names_secret() const noexcept { return names_secret_; }

 private:
  void add_fields(std::string_view bytes, std::size_t depth, HttpParts& parts);
  void add_bytes(std::string_view bytes, std::size_t depth, HttpParts& parts);

  std::string buffer_;
  std::size_t to_skip_ = 0;
  bool has_message_ = false;
  bool has_binary_ = false;
  bool names_secret_ = false;
};

}  // namespace piccolo::sim::traffic
