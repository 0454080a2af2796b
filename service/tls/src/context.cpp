#include "piccolo/tls/detail/context.hpp"

#include <fmt/format.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <new>
#include <utility>
#include <vector>

#include "names.hpp"
#include "piccolo/tls/detail/negotiation.hpp"

namespace piccolo::tls::detail {
namespace {

using Checked = std::expected<void, std::string>;

// For TLS 1.2. OpenSSL's own list also has ciphers without forward secrecy, and ones in CBC mode.
constexpr const char* default_ciphers = "ECDHE+AESGCM:ECDHE+CHACHA20";

Checked trust_authority(SSL_CTX* context, const ContextFiles& files, OSSL_LIB_CTX* library) {
  const auto certificates = read_certificates(files.authority, library);
  if (!certificates) return std::unexpected(certificates.error());
  X509_STORE* const trusted = SSL_CTX_get_cert_store(context);
  // An intermediate authority is enough: its root may sign for others, too.
  X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);
  for (const Certificate& certificate : *certificates) {
    if (X509_check_ca(certificate.get()) == 0 && X509_self_signed(certificate.get(), 1) != 1) {
      return std::unexpected(fmt::format(
          "{}: not a CA certificate, and not self-signed; use `ca.crt` from `piccolo certs`",
          files.authority.name));
    }
    if (X509_STORE_add_cert(trusted, certificate.get()) != 1) throw std::bad_alloc();
  }
  return {};
}

Checked use_certificate(Context& context, const ContextFiles& files, OSSL_LIB_CTX* library,
                        WallTime now) {
  const auto chain = read_certificates(files.certificate, library);
  if (!chain) return std::unexpected(chain.error());
  X509* const own = chain->front().get();
  const auto key = read_key(files.key, own, library);
  if (!key) return std::unexpected(key.error());
  context.valid_from = time_of(X509_get0_notBefore(own));
  context.valid_until = time_of(X509_get0_notAfter(own));
  if (now >= context.valid_until) {
    return std::unexpected(
        fmt::format("{}: the certificate expired on {}; renew it with `piccolo certs --renew`",
                    files.certificate.name, date_of(context.valid_until)));
  }
  SSL_CTX* const handle = context.handle.get();
  const auto add = [handle](const Certificate& each) {
    return SSL_CTX_add1_chain_cert(handle, each.get()) == 1;
  };
  if (SSL_CTX_use_certificate(handle, own) != 1 ||
      SSL_CTX_use_PrivateKey(handle, key->get()) != 1 ||
      !std::all_of(chain->begin() + 1, chain->end(), add)) {
    return std::unexpected(
        fmt::format("{}: OpenSSL rejects it ({}); create another one with `piccolo certs`",
                    files.certificate.name, take_error()));
  }
  return {};
}

// Verifies the certificate of `own` with the authorities of `trusting`, for both ends of a
// connection. Returns OpenSSL's code.
int verify_as_member(const Context& own, const Context& trusting, OSSL_LIB_CTX* library,
                     WallTime at) {
  const OwnErrorQueue errors;
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(own.handle.get(), static_cast<void*>(&chain));
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new_ex(library, nullptr));
    if (!check || X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(trusting.handle.get()),
                                      SSL_CTX_get0_certificate(own.handle.get()), chain) != 1) {
      throw std::bad_alloc();
    }
    X509_STORE_CTX_set_purpose(check.get(), purpose);
    X509_STORE_CTX_set_time(check.get(), 0, seconds_of(at));
    if (X509_verify_cert(check.get()) == 1) continue;
    const int why = X509_STORE_CTX_get_error(check.get());
    if (why != X509_V_ERR_CERT_NOT_YET_VALID) return why;
  }
  return X509_V_OK;
}

}  // namespace

Checked check_as_member(const Context& of, const ContextFiles& files, OSSL_LIB_CTX* library,
                        WallTime at) {
  SSL_CTX* const context = of.handle.get();
  X509* const own = SSL_CTX_get0_certificate(context);
  if (!is_member(*own)) {
    return std::unexpected(
        fmt::format("{}: not a member certificate, whose subject has `OU={}`; create one with "
                    "`piccolo certs HOST`",
                    files.certificate.name, member_unit));
  }
  const int why = verify_as_member(of, of, library, at);
  if (why == X509_V_OK) return {};
  return std::unexpected(fmt::format(
      "{}: not valid for the CA {} ({}); use a certificate signed by this CA, for "
      "both servers and clients",
      files.certificate.name, files.authority.name, X509_verify_cert_error_string(why)));
}

// Each check only counts if the old certificate passes it, because otherwise the others evidently
// don't make it.
Checked check_renewal(const Context& old, const Context& renewed, const ContextFiles& files,
                      WallTime now) {
  X509* const before = SSL_CTX_get0_certificate(old.handle.get());
  X509* const after = SSL_CTX_get0_certificate(renewed.handle.get());
  if (before == nullptr || after == nullptr) return {};
  const auto refuse = [&files](std::string_view why) {
    return std::unexpected(fmt::format("{}: the other members would reject it, because {}",
                                       files.certificate.name, why));
  };
  if (is_member(*before) && !is_member(*after))
    return refuse("it is not a member certificate; create one with `piccolo certs HOST`");
  const std::vector<std::string> hosts = hosts_of(*before);
  const std::vector<std::string> new_hosts = hosts_of(*after);
  if (!hosts.empty() && std::ranges::find_first_of(hosts, new_hosts) == hosts.end())
    return refuse(fmt::format("it is not for `{}`; use this node's certificate", hosts.front()));
  if (now < renewed.valid_from && now >= old.valid_from)
    return refuse(fmt::format("it is not valid yet; reload it once it is, on {}",
                              date_of(renewed.valid_from)));
  if (verify_as_member(old, old, nullptr, now) != X509_V_OK) return {};
  if (const int why = verify_as_member(renewed, renewed, nullptr, now); why != X509_V_OK)
    return refuse(fmt::format("it is not valid for the CA {} ({}); use one that this CA has signed",
                              files.authority.name, X509_verify_cert_error_string(why)));
  if (verify_as_member(renewed, old, nullptr, now) != X509_V_OK)
    return refuse(
        "it has a new CA; first reload all members with their old certificates and both CAs");
  return {};
}

std::expected<Context, std::string> create_context(const ContextFiles& files, OSSL_LIB_CTX* library,
                                                   WallTime now) {
  const OwnErrorQueue errors;
  Context context;
  context.handle.reset(SSL_CTX_new_ex(library, nullptr, TLS_method()));
  SSL_CTX* const handle = context.handle.get();
  if (handle == nullptr || SSL_CTX_set_cipher_list(handle, default_ciphers) != 1) {
    return std::unexpected(
        fmt::format("OpenSSL cannot start: {}; check its configuration", take_error()));
  }
  if (SSL_CTX_get_min_proto_version(handle) < TLS1_2_VERSION) {
    SSL_CTX_set_min_proto_version(handle, TLS1_2_VERSION);
  }
  // A resumed session would skip the check of the certificate, and tickets contain the real time.
  SSL_CTX_set_options(handle, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_num_tickets(handle, 0);
  SSL_CTX_set_session_cache_mode(handle, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(handle, SSL_MODE_NO_AUTO_CHAIN);
  enable_alpn(handle);
  Checked checked;
  if (!files.authority.name.empty()) checked = trust_authority(handle, files, library);
  if (checked && !files.certificate.name.empty()) {
    checked = use_certificate(context, files, library, now);
  }
  if (!checked) return std::unexpected(checked.error());
  return context;
}

}  // namespace piccolo::tls::detail
