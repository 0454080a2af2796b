#pragma once

// A request of HTTP/2 and its reply, whichever frames they came in.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/grpc.hpp"
#include "trace/traffic/hpack.hpp"
#include "trace/traffic/http_parts.hpp"

namespace piccolo::sim::traffic {

// The request or the reply.
struct StreamHalf {
  HttpParts parts;
  std::optional<GrpcBody> grpc;
  std::optional<GrpcStatus> status;
  std::string ending;     // shown last: a reset, or gRPC's message
  std::size_t known = 0;  // of its content
  bool has_header = false;
  bool is_ended = false;
  bool is_reset = false;

  // Its headers or its trailers.
  void add_fields(const std::vector<HeaderField>& fields, Role from);

  std::size_t buffered() const noexcept { return grpc ? grpc->buffered() : 0; }
  bool has_secret_reply() const {
    return parts.has_secret_reply() || (grpc && grpc->names_secret());
  }
};

struct Http2Stream {
  StreamHalf request;
  StreamHalf reply;
  std::uint64_t exchange = 0;
  bool is_canceled = false;  // by the client

  StreamHalf& half(Role from) noexcept { return from == Role::client ? request : reply; }
  // One half so far, without its offsets.
  Message message(Role from) const;
};

}  // namespace piccolo::sim::traffic
