#include "piccolo/tls/detail/session.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

#include "names.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/tls/detail/negotiation.hpp"

namespace piccolo::tls::detail {
namespace {

Error error_of_certificate(int why) noexcept {
  switch (why) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return Error::expired;
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return Error::not_yet_valid;
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
      return Error::unknown_authority;
    default:
      return Error::unsuitable;
  }
}

// Lower libraries queue their errors first, and that of the protocol follows.
unsigned long take_protocol_error() noexcept {
  unsigned long error = ERR_get_error();
  while (ERR_GET_LIB(error) != ERR_LIB_SSL && ERR_peek_error() != 0) error = ERR_get_error();
  return error;
}

Error error_of_protocol(unsigned long error, bool lacks_certificate) noexcept {
  switch (ERR_GET_LIB(error) == ERR_LIB_SSL ? ERR_GET_REASON(error) : 0) {
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:  // TLS 1.2 has no alert of its own for that
      return lacks_certificate ? Error::own_missing : Error::failed;
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return Error::no_certificate;
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
      return Error::own_missing;
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
      return Error::own_expired;
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
      return Error::own_unknown_authority;
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return lacks_certificate ? Error::own_missing : Error::own_refused;
    default:
      return Error::failed;
  }
}

}  // namespace

bool is_for_host(X509* certificate, const std::string& host) noexcept {
  // OpenSSL would take a leading dot for any name below the rest.
  if (host.starts_with('.') || host.contains('\0')) return false;
  constexpr int not_an_address = -2;
  const int as_address = X509_check_ip_asc(certificate, host.c_str(), 0);
  if (as_address != not_an_address) return as_address == 1;
  // "db.example." is the same name as "db.example".
  const std::size_t size = host.size() - (host.ends_with('.') ? 1 : 0);
  return X509_check_host(certificate, host.c_str(), size, 0, nullptr) == 1;
}

// OpenSSL's own memory BIOs would copy all bytes once more.
const BIO_METHOD* Session::buffers() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const created = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "piccolo");
    if (created == nullptr) throw std::bad_alloc();
    BIO_meth_set_read_ex(created, [](BIO* bio, char* into, std::size_t bytes, std::size_t* got) {
      *got = static_cast<Session*>(BIO_get_data(bio))->take_input(into, bytes);
      BIO_clear_retry_flags(bio);
      if (*got == 0) BIO_set_retry_read(bio);
      return *got > 0 ? 1 : 0;
    });
    BIO_meth_set_write_ex(
        created, [](BIO* bio, const char* data, std::size_t bytes, std::size_t* taken) {
          *taken = bytes;
          BIO_clear_retry_flags(bio);
          return static_cast<Session*>(BIO_get_data(bio))->add_output(data, bytes) ? 1 : 0;
        });
    BIO_meth_set_ctrl(created, [](BIO*, int command, long, void*) {
      return command == BIO_CTRL_FLUSH ? 1L : 0L;
    });
    return created;
  }();
  return method;
}

std::span<std::byte> Session::space() noexcept {
  if (begin_ == end_) begin_ = end_ = 0;
  return input_.bytes().subspan(end_);
}

std::size_t Session::take_input(void* into, std::size_t bytes) noexcept {
  bytes = std::min(bytes, end_ - begin_);
  if (bytes == 0) return 0;
  if (!first_byte_) first_byte_ = input_.data()[begin_];
  std::memcpy(into, input_.data() + begin_, bytes);
  begin_ += bytes;
  return bytes;
}

bool Session::add_output(const void* data, std::size_t bytes) noexcept {
  try {
    // More full records follow, so this avoids growing for each.
    if (output_.empty() && bytes > SSL3_RT_MAX_PLAIN_LENGTH) output_.reserve(4 * bytes);
    output_.append(static_cast<const char*>(data), bytes);
    return true;
  } catch (const std::bad_alloc&) {
    error_ = std::make_error_code(std::errc::not_enough_memory);
    return false;
  }
}

// The first frame of a store's member begins with its size, which is below 2^16.
std::optional<bool> Session::peer_begins_tls() const noexcept {
  const std::byte* const first = input_.data();
  if (end_ > 0 && first[0] != std::byte{SSL3_RT_HANDSHAKE}) return false;
  if (end_ < 3) return std::nullopt;
  return first[1] == std::byte{SSL3_VERSION_MAJOR} && first[2] != std::byte{0};
}

void Session::begin(SSL_CTX* context, Demand demand, WallTime now) {
  const OwnErrorQueue errors;
  demand_ = std::move(demand);
  ssl_.reset(SSL_new(context));
  BIO* const bio = ssl_ ? BIO_new(buffers()) : nullptr;
  if (bio == nullptr) throw std::bad_alloc();
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_read_ahead(ssl_.get(), 1);  // one copy for a record, not one for its header too
  X509_VERIFY_PARAM_set_time(SSL_get0_param(ssl_.get()), seconds_of(now));
  if (demand_.options != nullptr && !apply_options(ssl_.get(), *demand_.options))
    throw std::bad_alloc();
  if (demand_.certificate) {
    SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, verify);
  }
  if (demand_.host.empty()) {
    SSL_set_accept_state(ssl_.get());
  } else {
    // A server with several names needs this one. RFC 6066 allows no address, and no final dot.
    std::string name = demand_.host.substr(0, demand_.host.find_last_not_of('.') + 1);
    if (!Address::parse(name))
      SSL_ctrl(ssl_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    const auto note_request = [](SSL* connection, void*) {
      of(connection).was_asked_for_certificate_ = true;
      return 1;
    };
    SSL_set_cert_cb(ssl_.get(), note_request, nullptr);
    SSL_set_connect_state(ssl_.get());
  }
}

Session& Session::of(const SSL* connection) noexcept {
  return *static_cast<Session*>(BIO_get_data(SSL_get_rbio(connection)));
}

// Called for each certificate of the chain, during the handshake: so the peer gets an alert.
int Session::verify(int is_valid, X509_STORE_CTX* check) {
  const auto* const connection =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  Session& session = of(connection);
  if (is_valid != 1) {
    const int why = X509_STORE_CTX_get_error(check);
    session.error_ = error_of_certificate(why);
    if (session.error_ == Error::unsuitable) session.reason_ = X509_verify_cert_error_string(why);
    return 0;
  }
  if (X509_STORE_CTX_get_error_depth(check) > 0) return 1;
  const std::optional<Error> refusal = session.check_peer(X509_STORE_CTX_get0_cert(check));
  if (!refusal) return 1;
  session.error_ = *refusal;
  X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REJECTED);
  return 0;
}

std::optional<Error> Session::check_peer(X509* certificate) const {
  const bool belongs = is_member(*certificate);
  if (demand_.peer == Expected::member && !belongs) return Error::not_a_member;
  if (demand_.host.empty() || (demand_.peer == Expected::named_or_member && belongs)) return {};
  if (!is_for_host(certificate, demand_.host)) return Error::wrong_name;
  return {};
}

std::unexpected<std::error_code> Session::fail() noexcept {
  const bool is_record = !first_byte_ || (*first_byte_ >= std::byte{SSL3_RT_CHANGE_CIPHER_SPEC} &&
                                          *first_byte_ <= std::byte{SSL3_RT_APPLICATION_DATA});
  const bool lacks_certificate =
      was_asked_for_certificate_ && SSL_get_certificate(ssl_.get()) == nullptr;
  if (!error_) {
    const unsigned long error = take_protocol_error();
    error_ = is_record ? error_of_protocol(error, lacks_certificate) : Error::not_tls;
    if (error_ == Error::failed) reason_ = ERR_reason_error_string(error);
  }
  return std::unexpected(error_);
}

Result<bool> Session::handshake() noexcept {
  const OwnErrorQueue errors;
  const int outcome = SSL_do_handshake(ssl_.get());
  if (outcome == 1) return true;
  if (SSL_get_error(ssl_.get(), outcome) == SSL_ERROR_WANT_READ) return false;
  return fail();
}

std::vector<std::string> Session::peer_names() const {
  const X509* const certificate = ssl_ ? SSL_get0_peer_certificate(ssl_.get()) : nullptr;
  return certificate != nullptr ? names_of(*certificate) : std::vector<std::string>();
}

bool Session::peer_is_member() const {
  const X509* const certificate = ssl_ ? SSL_get0_peer_certificate(ssl_.get()) : nullptr;
  return certificate != nullptr && is_member(*certificate);
}

std::string Session::protocol() const {
  const unsigned char* name = nullptr;
  unsigned size = 0;
  if (ssl_) SSL_get0_alpn_selected(ssl_.get(), &name, &size);
  return {name, name + size};
}

std::optional<Result<std::size_t>> Session::read(std::span<std::byte> into) noexcept {
  if (error_) return std::unexpected(error_);
  std::size_t filled = ssl_ ? 0 : take_input(into.data(), into.size());
  while (ssl_ && filled < into.size() && (begin_ < end_ || has_pending_)) {
    const OwnErrorQueue errors;
    std::size_t got = 0;
    if (SSL_read_ex(ssl_.get(), into.data() + filled, into.size() - filled, &got) == 1) {
      filled += got;
      has_pending_ = SSL_has_pending(ssl_.get()) == 1;
      continue;
    }
    has_pending_ = false;
    has_ended_ = (SSL_get_shutdown(ssl_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
    const int why = SSL_get_error(ssl_.get(), 0);
    if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_ZERO_RETURN) break;
    const auto failed = fail();
    if (filled == 0) return failed;
    break;
  }
  if (filled > 0 || has_ended_) return filled;
  return std::nullopt;
}

Result<void> Session::write(std::span<const std::byte> data) noexcept {
  if (error_) return std::unexpected(error_);
  if (!ssl_) return add_output(data.data(), data.size()) ? Result<void>() : fail();
  const OwnErrorQueue errors;
  std::size_t taken = 0;
  if (SSL_write_ex(ssl_.get(), data.data(), data.size(), &taken) != 1) return fail();
  return {};
}

void Session::finish() noexcept {
  if (!ssl_ || error_ || (SSL_get_shutdown(ssl_.get()) & SSL_SENT_SHUTDOWN) != 0) return;
  const OwnErrorQueue errors;
  SSL_shutdown(ssl_.get());
}

}  // namespace piccolo::tls::detail
