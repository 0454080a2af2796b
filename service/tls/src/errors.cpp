#include <string>
#include <system_error>

#include "piccolo/tls/error.hpp"

namespace piccolo::tls {
namespace {

// The texts have no commas, because INFO shows them in a list.
class TlsCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "tls"; }
  std::string message(int code) const override {
    switch (static_cast<Error>(code)) {
      case Error::not_tls:
        return "the peer does not use TLS; use TLS on both sides or on neither";
      case Error::failed:
        break;
      case Error::no_certificate:
        return "the peer has sent no certificate; give it one from `piccolo certs`";
      case Error::expired:
        return "the peer's certificate has expired; renew it with `piccolo certs --renew`";
      case Error::not_yet_valid:
        return "the peer's certificate is not valid yet; fix the clock of this machine";
      case Error::unknown_authority:
        return "the peer's certificate is from another CA; use the same one on both sides";
      case Error::wrong_name:
        return "the peer's certificate is for another host; use a name that it has or add this "
               "one with `piccolo certs --renew`";
      case Error::not_a_member:
        return "the peer's certificate is not a member certificate; a member needs one for its "
               "host from `piccolo certs`";
      case Error::unsuitable:
        return "the peer's certificate is damaged or weak or made for another use; replace it";
      case Error::own_missing:
        return "the peer requires a client certificate; use one from `piccolo certs --client`";
      case Error::own_expired:
        return "the peer says that our certificate has expired; renew it with `piccolo certs "
               "--renew`";
      case Error::own_unknown_authority:
        return "the peer does not trust the CA of our certificate; use the same one on both sides";
      case Error::own_refused:
        return "the peer rejects our certificate; check its host names and its role and the clocks";
    }
    return "TLS failed: damaged data or no cipher in common; the peer needs TLS 1.3 or else "
           "TLS 1.2 with ECDHE and AES-GCM or ChaCha20";
  }
};

const std::error_category& tls_category() noexcept {
  static const TlsCategory category;
  return category;
}

}  // namespace

std::error_code make_error_code(Error error) noexcept {
  return {static_cast<int>(error), tls_category()};
}

bool is_tls_error(const std::error_code& code) noexcept {
  return code.category() == tls_category();
}

}  // namespace piccolo::tls
