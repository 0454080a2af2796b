#include "tls/context.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <new>
#include <utility>
#include <vector>

namespace piccolo::store::ssl {
namespace {

using Checked = std::expected<void, std::string>;

Checked trust_authority(SSL_CTX* context, const TlsConfig& config, const Files& files) {
  const auto certificates =
      read_certificates({config.authority, files.authority}, config.platform->library());
  if (!certificates) return std::unexpected(certificates.error());
  X509_STORE* const trusted = SSL_CTX_get_cert_store(context);
  // An intermediate authority is enough: its root may sign for others, too.
  X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);
  for (const Certificate& certificate : *certificates) {
    if (X509_check_ca(certificate.get()) == 0) {
      return std::unexpected(fmt::format(
          "{}: not a CA certificate; use `ca.crt` from `piccolo certs`", config.authority));
    }
    if (X509_STORE_add_cert(trusted, certificate.get()) != 1) throw std::bad_alloc();
  }
  return {};
}

// What the other members will check, except for the name.
Checked check_as_member(SSL_CTX* context, const TlsConfig& config, WallTime at) {
  X509* const own = SSL_CTX_get0_certificate(context);
  if (!is_member(*own)) {
    return std::unexpected(
        fmt::format("{}: not a member certificate, whose subject has `OU={}`; create one with "
                    "`piccolo certs HOST`",
                    config.certificate, member_unit));
  }
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(
        X509_STORE_CTX_new_ex(config.platform->library(), nullptr));
    if (!check ||
        X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context), own, chain) != 1) {
      throw std::bad_alloc();
    }
    X509_STORE_CTX_set_purpose(check.get(), purpose);
    X509_STORE_CTX_set_time(check.get(), 0, seconds_of(at));
    if (X509_verify_cert(check.get()) == 1) continue;
    ERR_clear_error();
    const int why = X509_STORE_CTX_get_error(check.get());
    if (why == X509_V_ERR_CERT_NOT_YET_VALID) continue;
    return std::unexpected(
        fmt::format("{}: not valid for the CA {} ({}); use a certificate signed by this CA, for "
                    "both servers and clients",
                    config.certificate, config.authority, X509_verify_cert_error_string(why)));
  }
  return {};
}

Checked use_certificate(Context& context, const TlsConfig& config, const Files& files,
                        WallTime now) {
  OSSL_LIB_CTX* const library = config.platform->library();
  const auto chain = read_certificates({config.certificate, files.certificate}, library);
  if (!chain) return std::unexpected(chain.error());
  X509* const own = chain->front().get();
  const auto key = read_key({config.key, files.key}, own, library);
  if (!key) return std::unexpected(key.error());
  context.valid_from = time_of(X509_get0_notBefore(own));
  context.valid_until = time_of(X509_get0_notAfter(own));
  if (now >= context.valid_until) {
    return std::unexpected(
        fmt::format("{}: the certificate expired on {}; renew it with `piccolo certs --renew`",
                    config.certificate, date_of(context.valid_until)));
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
                    config.certificate, take_error()));
  }
  return config.members == TlsUse::off ? Checked() : check_as_member(handle, config, now);
}

}  // namespace

std::expected<Files, std::string> read_files(const TlsConfig& config) {
  if (!config.platform) return std::unexpected("TLS cannot read its files; set `tls.platform`");
  Files files;
  for (const auto& [path, text] :
       {std::pair(&config.authority, &files.authority),
        std::pair(&config.certificate, &files.certificate), std::pair(&config.key, &files.key)}) {
    if (path->empty()) continue;
    auto content = config.platform->read(*path);
    if (!content) return std::unexpected(content.error());
    *text = *std::move(content);
  }
  return files;
}

std::expected<Context, std::string> create_context(const TlsConfig& config, const Files& files,
                                                   WallTime now) {
  Context context;
  context.handle.reset(SSL_CTX_new_ex(config.platform->library(), nullptr, TLS_method()));
  SSL_CTX* const handle = context.handle.get();
  if (handle == nullptr) {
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
  Checked checked;
  if (!config.authority.empty()) checked = trust_authority(handle, config, files);
  if (checked && !config.certificate.empty()) {
    checked = use_certificate(context, config, files, now);
  }
  if (!checked) return std::unexpected(checked.error());
  return context;
}

}  // namespace piccolo::store::ssl
