#pragma once

// What HTTP/1 and HTTP/2 have in common: the parts of a message, and their text.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "trace/traffic/secrets.hpp"

namespace piccolo::sim::traffic {

inline constexpr std::uint32_t header_bytes_max = 65'536;

// What has been parsed of one message.
struct HttpParts {
  std::string method;
  int status = 0;
  std::string start;    // "GET /a" or "200 OK"; this and the next two are masked
  std::string headers;  // as shown
  std::string body;
  std::size_t binary_bytes = 0;  // of the body
  bool is_body_secret = false;   // the request names a secret, so all of the body is masked
  std::string upgrade;           // that header, in lower case
  MaskedPieces pieces;
  RequestPieces request;  // the body of a request
  std::string content;
  std::string subject;

  void set_request(std::string_view verb, std::string_view target);
  void set_status(int code, std::string_view reason);
  void add_header(std::string_view name, std::string_view value);
  std::size_t add_body(std::string_view bytes);
  // A long body continues in a message of its own, so that each event of a stream can be seen.
  // Returns false, and changes nothing, while the body is short.
  bool begin_next_part();

  bool is_large() const noexcept { return content.size() > std::size_t{2} * header_bytes_max; }
  bool switches_to_http2() const noexcept { return status == 101 && upgrade == "h2c"; }
  bool is_interim() const noexcept {
    return status / 100 == 1 && (status != 101 || upgrade == "h2c");
  }
  // A timeout (408), early data (425) and a rate limit (429) ask the client to try again.
  bool is_client_error() const noexcept {
    return status / 100 == 4 && status != 408 && status != 425 && status != 429;
  }
  bool has_secret_reply() const { return is_body_secret || request.has_secret_reply(); }
  std::string text() const;
};

}  // namespace piccolo::sim::traffic
