#pragma once

// Errors whose text has OpenSSL's own reason.

#include <system_error>

namespace piccolo::tls::detail {

// `Error::failed`, for an entry of OpenSSL's error queue.
std::error_code failed_with(unsigned long error) noexcept;
// `Error::unsuitable`, for an X509_V_ERR.
std::error_code unsuitable_for(int why) noexcept;

}  // namespace piccolo::tls::detail
