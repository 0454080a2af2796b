#pragma once

// The TLS protocol of one connection, between buffers in memory. Without input or output.

#include <openssl/ssl.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/core/byte_buffer.hpp"
#include "piccolo/core/result.hpp"
#include "piccolo/tls/detail/pem.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::tls::detail {

bool is_for_host(X509* certificate, const std::string& host) noexcept;

// What the peer's certificate must say, besides being signed by the authority.
enum class Expected : std::uint8_t {
  named,            // the host that was connected to, if any
  member,           // that host, and that it belongs to a member
  named_or_member,  // one of them
};

// What this side asks of the peer.
struct Demand {
  bool certificate = true;
  Expected peer = Expected::named;
  std::string host;                       // that this side has connected to; empty if it accepts
  const Tls::Options* options = nullptr;  // checked ones; null: the defaults
};

// Until `begin` is called, it passes all bytes on unchanged.
class Session {
 public:
  Session() = default;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Where the next bytes from the peer belong. Stays valid until `received`. Not empty after
  // `handshake` or `read` has asked for more.
  std::span<std::byte> space() noexcept;
  void received(std::size_t bytes) noexcept { end_ += bytes; }
  // Whether the bytes so far begin a handshake; nothing if they are too few to tell.
  std::optional<bool> peer_begins_tls() const noexcept;
  // The bytes for the peer. The caller removes those that it sends.
  std::string& output() noexcept { return output_; }

  void begin(SSL_CTX* context, Demand demand, WallTime now);
  bool is_encrypted() const noexcept { return ssl_ != nullptr; }
  // False if it needs more bytes from the peer.
  Result<bool> handshake() noexcept;

  static Session& of(const SSL* connection) noexcept;
  const Demand& demand() const noexcept { return demand_; }
  // See `Tls::peer_names` and `Tls::protocol`.
  std::vector<std::string> peer_names() const;
  std::string protocol() const;
  bool peer_is_member() const;
  // OpenSSL's reason for `Error::failed` or `Error::unsuitable`, once. Otherwise null.
  const char* take_reason() noexcept { return std::exchange(reason_, nullptr); }

  // Nothing if it needs more bytes from the peer; 0 after its closing notice.
  std::optional<Result<std::size_t>> read(std::span<std::byte> into) noexcept;
  // Takes all of it.
  Result<void> write(std::span<const std::byte> data) noexcept;
  // Tells the peer that nothing follows.
  void finish() noexcept;

 private:
  static const BIO_METHOD* buffers();
  static int verify(int is_valid, X509_STORE_CTX* check);
  std::optional<Error> check_peer(X509* certificate) const;
  std::size_t take_input(void* into, std::size_t bytes) noexcept;
  bool add_output(const void* data, std::size_t bytes) noexcept;
  std::unexpected<std::error_code> fail() noexcept;

  // Two records of the maximum size, roughly.
  ByteBuffer input_{std::size_t{32} << 10U};
  std::size_t begin_ = 0;  // of what OpenSSL has not taken yet
  std::size_t end_ = 0;
  // What OpenSSL said last. Its own state is rarely in the cache.
  bool has_pending_ = true;
  bool has_ended_ = false;
  bool was_asked_for_certificate_ = false;
  std::optional<std::byte> first_byte_;
  std::string output_;
  Demand demand_;
  std::error_code error_;  // final
  const char* reason_ = nullptr;
  Owned<SSL, SSL_free> ssl_;
};

}  // namespace piccolo::tls::detail
