#pragma once

// The versions, ciphers and application protocols of a connection. They are no part of its context,
// which simulations share.

#include <openssl/ssl.h>

#include <expected>
#include <string>

#include "piccolo/tls/tls.hpp"

namespace piccolo::tls::detail {

// `options` must outlive the handshake. An error is one line with the option and the fix.
std::expected<void, std::string> apply_options(SSL* connection, const Tls::Options& options);
// Lets the servers of this context choose among `Tls::Options::protocols`.
void enable_alpn(SSL_CTX* context) noexcept;

}  // namespace piccolo::tls::detail
