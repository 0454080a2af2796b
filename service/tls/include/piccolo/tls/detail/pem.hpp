#pragma once

// OpenSSL's objects, and how they are read from files. An error is one line with the file, the
// cause and the fix.

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/tls/detail/certificates.hpp"

namespace piccolo::tls::detail {

template <auto Free>
struct Freeing {
  template <class T>
  void operator()(T* object) const noexcept {
    Free(object);
  }
};
template <class T, auto Free>
using Owned = std::unique_ptr<T, Freeing<Free>>;

using Certificate = Owned<X509, X509_free>;
using PrivateKey = Owned<EVP_PKEY, EVP_PKEY_free>;

// The organizational unit in the subject of a member's certificate. Key usages would not tell
// members from clients: many authorities allow both uses in every certificate.
inline constexpr std::string_view member_unit = "piccolo-member";
bool is_member(const X509& certificate);

// A real file of at most 1 MiB.
std::expected<std::string, std::string> read_pem_file(const std::string& path);

// At least one.
std::expected<std::vector<Certificate>, std::string> read_certificates(const PemFile& file,
                                                                       OSSL_LIB_CTX* library);
// Fails unless it belongs to `certificate`, which may be null.
std::expected<PrivateKey, std::string> read_key(const PemFile& file, const X509* certificate,
                                                OSSL_LIB_CTX* library);

std::int64_t seconds_of(WallTime time) noexcept;
WallTime time_of(const ASN1_TIME* time) noexcept;

// Empties OpenSSL's queue of errors, and returns the words for the first one.
std::string take_error();

// Empties OpenSSL's error queue at both ends of a scope. All users of OpenSSL on a thread share
// that queue, and `SSL_get_error` takes any entry for a failure of its own connection.
struct OwnErrorQueue {
  OwnErrorQueue() noexcept;
  ~OwnErrorQueue();
  OwnErrorQueue(const OwnErrorQueue&) = delete;
  OwnErrorQueue& operator=(const OwnErrorQueue&) = delete;
};

}  // namespace piccolo::tls::detail
