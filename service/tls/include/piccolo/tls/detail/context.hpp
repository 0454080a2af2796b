#pragma once

// Turns PEM files into what OpenSSL needs for a handshake.

#include <openssl/ssl.h>

#include <expected>
#include <string>

#include "piccolo/tls/detail/pem.hpp"

namespace piccolo::tls::detail {

// One without a name is not used.
struct ContextFiles {
  PemFile authority;
  PemFile certificate;
  PemFile key;
};

struct Context {
  Owned<SSL_CTX, SSL_CTX_free> handle;
  // Of its own certificate.
  WallTime valid_from;
  WallTime valid_until = WallTime::max();
};

// Refuses a certificate that has expired. One that is not valid yet is accepted, because the clock
// of a machine that has just started may be wrong.
std::expected<Context, std::string> create_context(const ContextFiles& files, OSSL_LIB_CTX* library,
                                                   WallTime now);

// What other members will check, except for the name. The context must have a certificate.
std::expected<void, std::string> check_as_member(const Context& context, const ContextFiles& files,
                                                 OSSL_LIB_CTX* library, WallTime at);
// Whether members that accept the old certificate will accept the renewed one, as far as this node
// can tell. Only the names of `files` are used.
std::expected<void, std::string> check_renewal(const Context& old, const Context& renewed,
                                               const ContextFiles& files, WallTime now);

}  // namespace piccolo::tls::detail
