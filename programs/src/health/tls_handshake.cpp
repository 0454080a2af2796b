#include "health/tls_handshake.hpp"

#include <algorithm>

namespace piccolo::programs {
namespace {

// RFC 8446, appendix B.
namespace tls_wire {
constexpr std::size_t header_bytes = 5;
constexpr std::uint8_t major_version = 3;
constexpr std::uint8_t change_cipher_spec = 20;
constexpr std::uint8_t alert = 21;
constexpr std::uint8_t handshake = 22;
constexpr std::uint8_t application_data = 23;
constexpr std::uint8_t client_hello = 1;
constexpr std::uint8_t server_hello = 2;
constexpr std::size_t alert_bytes = 2;
constexpr std::size_t encrypted_alert_bytes = 19;  // in TLS 1.3, with its type and tag
// bad_certificate, certificate_expired and certificate_unknown. Libraries use each for a wrong
// date.
constexpr std::array<std::uint8_t, 3> alerts_about_dates{42, 45, 46};

std::size_t length_in(std::span<const std::uint8_t> header) {
  return (std::size_t{header[3]} << 8U) | header[4];
}
}  // namespace tls_wire

}  // namespace

bool TlsHandshake::begins_with(std::span<const std::byte> bytes) {
  using namespace tls_wire;
  return bytes.size() > header_bytes && bytes[0] == std::byte{handshake} &&
         bytes[1] == std::byte{major_version} && bytes[header_bytes] == std::byte{client_hello};
}

void TlsHandshake::add(Role sender, std::span<const std::byte> bytes) {
  using namespace tls_wire;
  auto& [start, to_skip] = directions_.at(static_cast<std::size_t>(sender));
  while (!bytes.empty() && state_ <= State::answered) {
    if (const std::size_t skipped = std::min(to_skip, bytes.size()); skipped > 0) {
      to_skip -= skipped;
      bytes = bytes.subspan(skipped);
      continue;
    }
    start.push_back(static_cast<std::uint8_t>(bytes.front()));
    bytes = bytes.subspan(1);
    if (start.size() < header_bytes ||
        start.size() < header_bytes + std::min(length_in(start), alert_bytes))
      continue;
    to_skip = header_bytes + length_in(start) - start.size();
    start.resize(header_bytes + alert_bytes);
    add_record(sender, start);
    start.clear();
  }
}

// The first encrypted record of a client ends its handshake, so the second one has data. Some
// clients only check the certificate in between.
void TlsHandshake::add_record(Role sender, std::span<const std::uint8_t> start) {
  using namespace tls_wire;
  const std::uint8_t type = start[0];
  const std::uint8_t first = start[header_bytes];
  if (state_ == State::unanswered) {
    if (sender == Role::server && type == handshake && first == server_hello)
      state_ = State::answered;
  } else if (type == alert && length_in(start) == alert_bytes) {
    const bool may_be_date = std::ranges::count(alerts_about_dates, start[header_bytes + 1]) > 0;
    state_ = may_be_date ? State::refused : State::failed_otherwise;
  } else if (type == application_data && length_in(start) == encrypted_alert_bytes) {
    if (sender == Role::client && encrypted_by_client_ == 0) state_ = State::refused;
  } else if (sender == Role::server) {
    if (type == application_data && encrypted_by_client_ > 1) state_ = State::working;
  } else if (type == change_cipher_spec) {
    client_encrypts_ = true;
  } else if (type == application_data ||
             (type == handshake && client_encrypts_ && first != client_hello)) {
    ++encrypted_by_client_;
  }
}

}  // namespace piccolo::programs
