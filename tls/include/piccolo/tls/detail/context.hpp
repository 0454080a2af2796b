#pragma once

// Turns the files of a `TlsConfig` into what OpenSSL needs for a handshake.

#include <openssl/ssl.h>

#include <expected>
#include <string>

#include "piccolo/node/config.hpp"
#include "tls/pem.hpp"

namespace piccolo::store::ssl {

// Their contents; empty for those that are not configured.
struct Files {
  std::string authority;
  std::string certificate;
  std::string key;

  bool operator==(const Files&) const = default;
};

struct Context {
  Owned<SSL_CTX, SSL_CTX_free> handle;
  // Of its own certificate.
  WallTime valid_from;
  WallTime valid_until = WallTime::max();
};

std::expected<Files, std::string> read_files(const TlsConfig& config);

// Refuses a certificate that has expired, or that the other members would refuse. One that is not
// valid yet is accepted, because the clock of a machine that has just started may be wrong.
std::expected<Context, std::string> create_context(const TlsConfig& config, const Files& files,
                                                   WallTime now);

}  // namespace piccolo::store::ssl
