#pragma once

// TLS for the connections of a store: docs/store/security.md. The result of a handshake is an
// ordinary `Stream`.
//
//   Tls tls(env, config);
//   if (const auto loaded = tls.load(); !loaded) return refuse(loaded.error());
//   Result<Stream> secure = co_await tls.connect(std::move(stream), host, TlsPeer::named);
//
// It uses nothing but `Env` and the `TlsPlatform` of its configuration. Certificates are valid or
// not by the wall clock of `Env`. Secrets never come from `Env::random`.

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "piccolo/core/env.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/config.hpp"

struct ossl_lib_ctx_st;  // OSSL_LIB_CTX

namespace piccolo::store {

// What TLS needs beyond `Env`.
class TlsPlatform {
 public:
  virtual ~TlsPlatform() = default;
  // The content of a file of `TlsConfig`, or one line with the file, the cause and the fix.
  virtual std::expected<std::string, std::string> read(const std::string& path) = 0;
  // Null is OpenSSL's default, which takes its random numbers from the operating system.
  virtual ossl_lib_ctx_st* library() noexcept { return nullptr; }
};

// Why a handshake, a read or a write has failed. `error_name` gives the cause and the fix.
enum class TlsError : std::uint8_t {
  not_tls = 1,
  failed,  // no version or cipher in common, or damaged data
  // This side refuses the peer's certificate.
  no_certificate,
  expired,
  not_yet_valid,
  unknown_authority,
  wrong_name,
  not_a_member,
  unsuitable,
  // The peer refuses ours. The side that connects may learn it only from its first read.
  own_missing,
  own_expired,
  own_unknown_authority,
  own_refused,
};
std::error_code make_error_code(TlsError error) noexcept;
bool is_tls_error(const std::error_code& code) noexcept;

// What the certificate of a server must say, besides being signed by the authority.
enum class TlsPeer : std::uint8_t {
  named,            // the host that was connected to
  member,           // that host, and that it belongs to a member
  named_or_member,  // one of them: for an address that the store itself has told
};

// Must outlive its tasks and its streams. A handshake has no timeout of its own. A stream that is
// closed is closed gracefully (close_gracefully.hpp), while this object exists.
class Tls {
 public:
  // A client needs no `certificate` and `key`.
  Tls(Env& env, TlsConfig config);
  ~Tls();
  Tls(const Tls&) = delete;
  Tls& operator=(const Tls&) = delete;

  const TlsConfig& config() const noexcept;

  // Reads and checks the files. Must succeed before anything else is called. The error is one line
  // with the file, the cause and the fix.
  std::expected<void, std::string> load();
  // From now on, warns if the certificate is not for this host, by which members know this one.
  void expect_host(std::string host);
  // Until canceled: loads files that have changed, within 2 seconds, for new connections. Bad files
  // are logged and change nothing. Warns before the certificate expires.
  Task<void> watch_files();
  // Of the certificate in use, if there is one.
  std::optional<WallTime> certificate_expiry() const;

  Task<Result<Stream>> connect(Stream stream, std::string host, TlsPeer peer);
  // These follow `members` and `clients` of the configuration, and log whom they refuse.
  Task<Result<Stream>> accept_member(Stream stream);
  Task<Result<Stream>> accept_client(Stream stream);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace piccolo::store

template <>
struct std::is_error_code_enum<piccolo::store::TlsError> : std::true_type {};
