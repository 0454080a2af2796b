#pragma once

// Creates the keys and certificates that `Tls` needs, as PEM text. An error is one line with the
// cause and the fix. `library`: see `TlsPlatform`.

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/node/store/tls.hpp"

namespace piccolo::store {

// A file, whose name is for errors.
struct PemFile {
  std::string name;
  std::string text;
};

enum class CertificateRole : std::uint8_t { authority, member, client };

struct CertificateRequest {
  CertificateRole role = CertificateRole::member;
  // At least one. For a member, these are its addresses and host names.
  std::vector<std::string> names;
  WallTime from;
  WallTime until;
  PemFile key;
  PemFile authority;  // the role `authority` signs itself, and needs neither
  PemFile authority_key;
};

struct CertificateFacts {
  std::vector<std::string> hosts;  // addresses and host names
  WallTime until;
};

// ECDSA with P-256, which every client supports.
std::expected<std::string, std::string> create_key(ossl_lib_ctx_st* library = nullptr);
std::expected<std::string, std::string> create_certificate(const CertificateRequest& request,
                                                           ossl_lib_ctx_st* library = nullptr);
// Of the first certificate in the file.
std::expected<CertificateFacts, std::string> inspect_certificate(const PemFile& file);

// "2027-03-01", in UTC.
std::string date_of(WallTime time);

}  // namespace piccolo::store
