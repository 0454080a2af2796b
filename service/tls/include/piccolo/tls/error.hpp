#pragma once

#include <cstdint>
#include <system_error>

namespace piccolo::tls {

// Why a handshake, a read or a write has failed. `error_name` gives the cause and the fix.
enum class Error : std::uint8_t {
  not_tls = 1,
  failed,  // no version or cipher in common, or damaged data
  // This side refuses the peer's certificate.
  no_certificate,
  expired,
  not_yet_valid,
  unknown_authority,
  wrong_name,
  not_a_member,
  unsuitable,
  // The peer refuses ours. The side that connects may learn it only from its first read.
  own_missing,
  own_expired,
  own_unknown_authority,
  own_refused,
};
std::error_code make_error_code(Error error) noexcept;
bool is_tls_error(const std::error_code& code) noexcept;

}  // namespace piccolo::tls

template <>
struct std::is_error_code_enum<piccolo::tls::Error> : std::true_type {};
