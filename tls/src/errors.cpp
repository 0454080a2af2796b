#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509.h>

#include <algorithm>
#include <string>
#include <system_error>

#include "piccolo/tls/error.hpp"
#include "reasons.hpp"

namespace piccolo::tls {
namespace {

// The value of a code has, from its lowest bits: the `Error`, OpenSSL's reason, and its library.
constexpr int reason_unit = 1 << 8;
constexpr int reason_limit = 1 << 12;

Error kind_of_code(int code) noexcept { return static_cast<Error>(code % reason_unit); }

// " (OpenSSL: ...)", or empty.
std::string reason_of_code(int code) {
  const int reason = code / reason_unit;
  if (reason <= 0) return {};
  const auto packed = static_cast<unsigned long>(reason / reason_limit) << ERR_LIB_OFFSET |
                      static_cast<unsigned long>(reason % reason_limit);
  const char* const words = kind_of_code(code) == Error::unsuitable
                                ? X509_verify_cert_error_string(reason)
                                : ERR_reason_error_string(packed);
  std::string text = words != nullptr ? words : fmt::format("error {:08X}", packed);
  std::ranges::replace(text, ',', ';');
  return fmt::format(" (OpenSSL: {})", text);
}

// The texts have no commas, because INFO shows them in a list.
class TlsCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "tls"; }
  std::string message(int code) const override {
    return text_of_kind(kind_of_code(code)) + reason_of_code(code);
  }

 private:
  static std::string text_of_kind(Error error) {
    switch (error) {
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
    return "TLS failed: damaged data or no cipher in common; the peer needs TLS 1.2 or later";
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

std::error_code detail::failed_with(unsigned long error) noexcept {
  const int reason = ERR_GET_REASON(error);
  if (reason >= reason_limit) return Error::failed;  // an internal error, and none of the protocol
  return {
      static_cast<int>(Error::failed) + reason_unit * (reason + reason_limit * ERR_GET_LIB(error)),
      tls_category()};
}

std::error_code detail::unsuitable_for(int why) noexcept {
  return {static_cast<int>(Error::unsuitable) + reason_unit * why, tls_category()};
}

bool operator==(const std::error_code& code, Error error) noexcept {
  return is_tls_error(code) && kind_of_code(code.value()) == error;
}

bool is_tls_error(const std::error_code& code) noexcept {
  return code.category() == tls_category();
}

}  // namespace piccolo::tls
