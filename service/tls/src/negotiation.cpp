#include "piccolo/tls/detail/negotiation.hpp"

#include <fmt/format.h>

#include <climits>
#include <new>
#include <string_view>

#include "piccolo/tls/detail/session.hpp"

namespace piccolo::tls::detail {
namespace {

// OpenSSL has checked that the offer is a list of strings with one byte of length each.
int choose_protocol(SSL* server, const unsigned char** chosen, unsigned char* chosen_size,
                    const unsigned char* offer, unsigned offer_size, void* /*unused*/) {
  const Tls::Options* const options = Session::of(server).demand().options;
  if (options == nullptr || options->protocols.empty()) return SSL_TLSEXT_ERR_NOACK;
  for (const std::string& ours : options->protocols) {
    for (const unsigned char* each = offer; each < offer + offer_size; each += 1 + *each) {
      if (std::string_view(reinterpret_cast<const char*>(each + 1), *each) != ours) continue;
      *chosen = each + 1;
      *chosen_size = *each;
      return SSL_TLSEXT_ERR_OK;
    }
  }
  return SSL_TLSEXT_ERR_ALERT_FATAL;
}

std::unexpected<std::string> bad_option(std::string_view why) {
  return std::unexpected(fmt::format("Tls::Options: {}", why));
}

}  // namespace

std::expected<void, std::string> apply_options(SSL* connection, const Tls::Options& options) {
  if (options.min_version > options.max_version)
    return bad_option("`min_version` must not be above `max_version`");
  if (options.min_version == Tls::Version::v1_3)
    SSL_set_min_proto_version(connection, TLS1_3_VERSION);
  if (options.max_version == Tls::Version::v1_2)
    SSL_set_max_proto_version(connection, TLS1_2_VERSION);
  if (!options.ciphers.empty() && SSL_set_cipher_list(connection, options.ciphers.c_str()) != 1) {
    return bad_option(fmt::format(
        "`ciphers` = {:?} has no cipher of TLS 1.2; `openssl ciphers -s -tls1_2` lists them",
        options.ciphers));
  }
  if (!options.cipher_suites.empty() &&
      SSL_set_ciphersuites(connection, options.cipher_suites.c_str()) != 1) {
    return bad_option(fmt::format(
        "`cipher_suites` = {:?} has no suite of TLS 1.3; `openssl ciphers -s -tls1_3` lists them",
        options.cipher_suites));
  }
  std::string offer;
  for (const std::string& each : options.protocols) {
    if (each.empty() || each.size() > UCHAR_MAX)
      return bad_option("each of `protocols` must have 1 to 255 bytes");
    offer.append(1, static_cast<char>(each.size())).append(each);
  }
  if (SSL_set_alpn_protos(connection, reinterpret_cast<const unsigned char*>(offer.data()),
                          static_cast<unsigned>(offer.size())) != 0)
    throw std::bad_alloc();
  return {};
}

void enable_alpn(SSL_CTX* context) noexcept {
  SSL_CTX_set_alpn_select_cb(context, choose_protocol, nullptr);
}

}  // namespace piccolo::tls::detail
