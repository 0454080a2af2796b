#include "piccolo/tls/detail/certificates.hpp"

#include <fmt/format.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <string_view>
#include <utility>

#include "names.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/tls/detail/pem.hpp"

namespace piccolo::tls::detail {
namespace {

constexpr std::size_t common_name_bytes_max = 64;  // RFC 5280

std::unexpected<std::string> not_created(std::string_view what) {
  return std::unexpected(
      fmt::format("OpenSSL cannot create a {}: {}; check its configuration", what, take_error()));
}

std::string text_of(BIO* output) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(output, &data);
  return {data, static_cast<std::size_t>(size)};
}

bool add_to_subject(X509* certificate, int field, std::string_view text) {
  return X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), field, MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(text.data()),
                                    static_cast<int>(text.size()), -1, 0) == 1;
}

bool set_subject(X509* certificate, const CertificateRequest& request, std::uint64_t serial) {
  std::string name = request.names.at(0).substr(0, common_name_bytes_max);
  // Two authorities must differ in their names, or one is taken for a forgery of the other.
  if (request.role == CertificateRole::authority) name += fmt::format(" {:016x}", serial);
  const bool has_unit = request.role == CertificateRole::member;
  return (!has_unit || add_to_subject(certificate, NID_organizationalUnitName, member_unit)) &&
         add_to_subject(certificate, NID_commonName, name);
}

bool add_extensions(X509* certificate, X509* issuer, const CertificateRequest& request) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const auto add = [&](int kind, const std::string& value) {
    const Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
    return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
  };
  if (!add(NID_subject_key_identifier, "hash")) return false;
  if (request.role == CertificateRole::authority) {
    return add(NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
           add(NID_key_usage, "critical,keyCertSign,cRLSign");
  }
  if (!add(NID_authority_key_identifier, "keyid,issuer") ||
      !add(NID_basic_constraints, "critical,CA:FALSE") ||
      !add(NID_key_usage, "critical,digitalSignature")) {
    return false;
  }
  if (request.role == CertificateRole::client) return add(NID_ext_key_usage, "clientAuth");
  std::string hosts;
  for (const std::string& name : request.names) {
    hosts +=
        fmt::format("{}{}:{}", hosts.empty() ? "" : ",", Address::parse(name) ? "IP" : "DNS", name);
  }
  return add(NID_ext_key_usage, "serverAuth,clientAuth") && add(NID_subject_alt_name, hosts);
}

// `issuer` is null for an authority.
std::expected<std::string, std::string> sign(const CertificateRequest& request, EVP_PKEY* key,
                                             X509* issuer, EVP_PKEY* issuer_key,
                                             OSSL_LIB_CTX* library) {
  const Certificate certificate(X509_new_ex(library, nullptr));
  const Owned<BIO, BIO_free> output(BIO_new(BIO_s_mem()));
  X509* const own = certificate.get();
  if (issuer == nullptr) issuer = own;
  std::uint64_t serial = 0;
  const bool is_done =
      certificate && output &&
      RAND_bytes_ex(library, reinterpret_cast<unsigned char*>(&serial), sizeof serial, 0) == 1 &&
      X509_set_version(own, X509_VERSION_3) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(own), serial | 1U) == 1 &&
      ASN1_TIME_set(X509_getm_notBefore(own), seconds_of(request.from)) != nullptr &&
      ASN1_TIME_set(X509_getm_notAfter(own), seconds_of(request.until)) != nullptr &&
      X509_set_pubkey(own, key) == 1 && set_subject(own, request, serial) &&
      X509_set_issuer_name(own, X509_get_subject_name(issuer)) == 1 &&
      add_extensions(own, issuer, request) && X509_sign(own, issuer_key, EVP_sha256()) > 0 &&
      PEM_write_bio_X509(output.get(), own) == 1;
  if (!is_done) return not_created("certificate");
  return text_of(output.get());
}

}  // namespace

std::expected<std::string, std::string> create_key(OSSL_LIB_CTX* library) {
  const OwnErrorQueue errors;
  const PrivateKey key(EVP_PKEY_Q_keygen(library, nullptr, "EC", "P-256"));
  const Owned<BIO, BIO_free> output(BIO_new(BIO_s_mem()));
  const bool is_done = key && output &&
                       PEM_write_bio_PrivateKey_ex(output.get(), key.get(), nullptr, nullptr, 0,
                                                   nullptr, nullptr, library, nullptr) == 1;
  if (!is_done) return not_created("key");
  return text_of(output.get());
}

std::expected<std::string, std::string> create_certificate(const CertificateRequest& request,
                                                           OSSL_LIB_CTX* library) {
  const OwnErrorQueue errors;
  const auto key = read_key(request.key, nullptr, library);
  if (!key) return std::unexpected(key.error());
  if (request.role == CertificateRole::authority) {
    return sign(request, key->get(), nullptr, key->get(), library);
  }
  const auto issuers = read_certificates(request.authority, library);
  if (!issuers) return std::unexpected(issuers.error());
  X509* const issuer = issuers->front().get();
  const auto issuer_key = read_key(request.authority_key, issuer, library);
  if (!issuer_key) return std::unexpected(issuer_key.error());
  return sign(request, key->get(), issuer, issuer_key->get(), library);
}

std::expected<CertificateFacts, std::string> inspect_certificate(const PemFile& file) {
  const OwnErrorQueue errors;
  const auto certificates = read_certificates(file, nullptr);
  if (!certificates) return std::unexpected(certificates.error());
  const X509* const certificate = certificates->front().get();
  CertificateFacts facts;
  facts.until = time_of(X509_get0_notAfter(certificate));
  facts.hosts = hosts_of(*certificate);
  return facts;
}

std::string date_of(WallTime time) {
  using namespace std::chrono;
  const year_month_day date{sys_days(floor<days>(time.time_since_epoch()))};
  return fmt::format("{}-{:02}-{:02}", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
}

}  // namespace piccolo::tls::detail
