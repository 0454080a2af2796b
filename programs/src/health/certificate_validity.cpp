#include "health/certificate_validity.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <climits>
#include <ctime>
#include <memory>
#include <optional>

namespace piccolo::programs {
namespace {

std::optional<std::chrono::sys_seconds> seconds_of(const ASN1_TIME* time) {
  std::tm fields{};
  if (ASN1_TIME_to_tm(time, &fields) != 1) return std::nullopt;
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&fields)));
}

// Frees the certificate, which may be null.
void take_validity(X509* certificate, std::vector<CertificateValidity>& to) {
  if (certificate == nullptr) return;
  const auto from = seconds_of(X509_get0_notBefore(certificate));
  const auto until = seconds_of(X509_get0_notAfter(certificate));
  X509_free(certificate);
  if (from && until) to.push_back({*from, *until});
}

// By default, OpenSSL asks on the terminal.
int no_password(char* /*buffer*/, int /*size*/, int /*writes*/, void* /*context*/) { return -1; }

}  // namespace

std::vector<CertificateValidity> validities_in(std::string_view content) {
  content = content.substr(0, INT_MAX);
  std::vector<CertificateValidity> all;
  ERR_set_mark();  // the C++ nodes of the world share this thread's queue of errors
  const auto* der = reinterpret_cast<const unsigned char*>(content.data());
  take_validity(d2i_X509(nullptr, &der, static_cast<long>(content.size())), all);
  // One at a time, so that a damaged one does not hide the next.
  constexpr std::string_view begin = "-----BEGIN CERTIFICATE-----";
  for (std::size_t at = content.find(begin); at != std::string_view::npos;) {
    const std::size_t next = content.find(begin, at + 1);
    const std::string_view pem = content.substr(at, next - at);
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(
        BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
    take_validity(PEM_read_bio_X509(text.get(), nullptr, &no_password, nullptr), all);
    at = next;
  }
  ERR_pop_to_mark();
  return all;
}

}  // namespace piccolo::programs
