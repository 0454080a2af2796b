#include <string>
#include <system_error>

#include "piccolo/node/store/tls.hpp"

namespace piccolo::store {
namespace {

// The texts have no commas, because INFO shows them in a list.
class TlsCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "tls"; }
  std::string message(int code) const override {
    switch (static_cast<TlsError>(code)) {
      case TlsError::not_tls:
        return "the peer does not use TLS; use TLS on both sides or on neither";
      case TlsError::failed:
        break;
      case TlsError::no_certificate:
        return "the peer has sent no certificate; give it one from `piccolo certs`";
      case TlsError::expired:
        return "the peer's certificate has expired; renew it with `piccolo certs --renew`";
      case TlsError::not_yet_valid:
        return "the peer's certificate is not valid yet; fix the clock of this machine";
      case TlsError::unknown_authority:
        return "the peer's certificate is from another CA; use the same one on both sides";
      case TlsError::wrong_name:
        return "the peer's certificate is for another host; use a name that it has or add this "
               "one with `piccolo certs --renew`";
      case TlsError::not_a_member:
        return "the peer's certificate is not a member certificate; a member needs one for its "
               "host from `piccolo certs`";
      case TlsError::unsuitable:
        return "the peer's certificate is damaged or weak or made for another use; replace it";
      case TlsError::own_missing:
        return "the peer requires a client certificate; use one from `piccolo certs --client`";
      case TlsError::own_expired:
        return "the peer says that our certificate has expired; renew it with `piccolo certs "
               "--renew`";
      case TlsError::own_unknown_authority:
        return "the peer does not trust the CA of our certificate; use the same one on both sides";
      case TlsError::own_refused:
        return "the peer rejects our certificate; check its host names and its role and the clocks";
    }
    return "TLS failed: damaged data or no cipher in common; the peer needs TLS 1.2 or later";
  }
};

const std::error_category& tls_category() noexcept {
  static const TlsCategory category;
  return category;
}

}  // namespace

std::error_code make_error_code(TlsError error) noexcept {
  return {static_cast<int>(error), tls_category()};
}

bool is_tls_error(const std::error_code& code) noexcept {
  return code.category() == tls_category();
}

}  // namespace piccolo::store
