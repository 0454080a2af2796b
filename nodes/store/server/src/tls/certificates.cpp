// The released names of the certificates of piccolo::tls.

#include "piccolo/node/store/certificates.hpp"

#include <utility>

#include "piccolo/tls/detail/certificates.hpp"

namespace piccolo::store {

static_assert(std::to_underlying(CertificateRole::client) ==
              std::to_underlying(tls::detail::CertificateRole::client));

std::expected<std::string, std::string> create_key(ossl_lib_ctx_st* library) {
  return tls::detail::create_key(library);
}

std::expected<std::string, std::string> create_certificate(const CertificateRequest& request,
                                                           ossl_lib_ctx_st* library) {
  return tls::detail::create_certificate(
      {.role = static_cast<tls::detail::CertificateRole>(request.role),
       .names = request.names,
       .from = request.from,
       .until = request.until,
       .key = {request.key.name, request.key.text},
       .authority = {request.authority.name, request.authority.text},
       .authority_key = {request.authority_key.name, request.authority_key.text}},
      library);
}

std::expected<CertificateFacts, std::string> inspect_certificate(const PemFile& file) {
  auto facts = tls::detail::inspect_certificate({file.name, file.text});
  if (!facts) return std::unexpected(facts.error());
  return CertificateFacts{std::move(facts->hosts), facts->until};
}

std::string date_of(WallTime time) { return tls::detail::date_of(time); }

}  // namespace piccolo::store
