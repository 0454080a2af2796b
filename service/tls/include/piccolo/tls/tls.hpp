#pragma once

// TLS 1.2 and 1.3 on any `Stream`, with OpenSSL: docs/guide/tls.md. It is the library piccolo::tls.
// The result of a handshake is an ordinary `Stream`.
//
//   tls::Tls secure(env, tls::read_identity("ca.crt", "n1.crt", "n1.key"), tls::Clients::members);
//   Result<Stream> stream = co_await secure.connect(std::move(plain), "n2");
//   rpc::Server server(env, secure.acceptor());
//
// Certificates are valid or not by the wall clock of `Env`. Secrets never come from `Env::random`.
// A read only returns 0 after the peer's closing notice (close_notify). If the connection ends
// without one, the data may be incomplete, and the read fails with `connection_reset`.

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/core/detail/owned_tasks.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/tls/error.hpp"

namespace piccolo::tls {

namespace detail {
struct Context;
}

// Whom a node trusts, and who it is, as PEM text.
struct Identity {
  Identity() = default;

  // The certificates that peers must be signed by, or their own self-signed ones. Empty: a client
  // trusts those of the system.
  std::string authority;
  // With its chain, if any. A client needs these only if its server asks for them.
  std::string certificate;
  std::string key;
  // For errors.
  std::string authority_name = "the authority";
  std::string certificate_name = "the certificate";
  std::string key_name = "the key";

  // Set by `simulated`: finds the context that earlier runs have made of these texts.
  std::expected<std::shared_ptr<detail::Context>, std::string> (*cache)(const Identity&,
                                                                        WallTime) = nullptr;
};

// Reads real files, so call it outside of a node. An empty path is skipped. Throws
// std::runtime_error with one line that has the file, the cause and the fix.
Identity read_identity(const std::string& authority, const std::string& certificate = {},
                       const std::string& key = {});

// Who may connect.
enum class Clients : std::uint8_t {
  nobody,     // for a `Tls` that only connects
  anyone,     // also those without a certificate
  certified,  // those with a certificate that the authority has signed
  members,    // only those with one of `piccolo certs HOST`, and not of `piccolo certs --client`
};

// Encrypts and authenticates streams with TLS, as a client or as a server.
// It must outlive its acceptors and connectors. Destroying it ends its tasks at once, but its
// streams go on. A handshake has no timeout of its own.
class Tls {
 public:
  using Wrap = std::function<Task<Result<Stream>>(Stream)>;
  enum class Version : std::uint8_t { v1_2, v1_3 };

  // The handshake settings of a `Tls`.
  struct Options {
    Version min_version = Version::v1_2;
    Version max_version = Version::v1_3;
    // In the syntax of openssl-ciphers(1).
    std::string ciphers = {};        // for TLS 1.2; empty: "ECDHE+AESGCM:ECDHE+CHACHA20"
    std::string cipher_suites = {};  // for TLS 1.3; empty: the defaults of OpenSSL
    // For ALPN. A server takes its first one that the client offers, and refuses a client that
    // offers only others.
    std::vector<std::string> protocols = {};
    // A closed stream is given up when the peer has acknowledged nothing new for `close_timeout`,
    // or has acknowledged all and sent nothing for `linger`, or when `closing_max` later ones wait.
    Duration close_timeout = std::chrono::seconds(60);
    Duration linger = std::chrono::seconds(2);
    std::size_t closing_max = 1024;
  };

  // Throws std::runtime_error, as `read_identity` does, if a part is damaged, expired or missing.
  Tls(Env& env, const Identity& identity, Clients clients = Clients::nobody);
  // Also throws std::invalid_argument for an option that cannot work.
  Tls(Env& env, const Identity& identity, Clients clients, Options options);
  ~Tls();
  Tls(const Tls&) = delete;
  Tls& operator=(const Tls&) = delete;

  // The server's certificate must be for `host`, a name or an address. Fails with a `tls::Error`,
  // whose `error_name` has the cause and the fix, or like a read. If the server refuses our
  // certificate, only the first read may tell.
  Task<Result<Stream>> connect(Stream stream, std::string host);
  // Throws std::invalid_argument if the identity has no certificate, or with `Clients::nobody`.
  Task<Result<Stream>> accept(Stream stream);
  // The same as functions, for `rpc::Peer`, `rpc::Server` and `ServeOptions`.
  Wrap connector(std::string host);
  Wrap acceptor();
  // `connect` as a function, for `PeerOptions::wrap`.
  std::function<Task<Result<Stream>>(Stream, std::string)> peer_connector();

  // Uses a renewed identity for new connections. After an error, the old one stays in use. The
  // member of a cluster also refuses a certificate that the other members would reject, such as one
  // of another authority or for another host. It counts as a member if it has `Clients::members`,
  // or if it both serves and has a `peer_connector`.
  std::expected<void, std::string> replace(const Identity& identity);
  // Until it is canceled: after each SIGHUP from this call on (`ReloadSignal`), calls `read` with
  // `offload`, and passes the result to `replace`. Open connections stay. It logs the errors of
  // `replace`, and a std::runtime_error of `read`.
  Task<void> replace_on_reload(std::function<Identity()> read);
  // A stream that is closed or destroyed is closed gracefully in the background, and a process that
  // exits normally waits up to two seconds for that. This waits until all those closes have ended.
  // It fails like `close_gracefully` if one may have lost bytes since the last call, and with
  // `too_many_files_open` if one was given up for `closing_max`.
  Task<Result<void>> flush();

  // These are empty if the stream is closed or not one of `Tls`.
  // The common name in the peer's certificate, and then its alternative names.
  static std::vector<std::string> peer_names(const Stream& stream);
  // What ALPN has chosen.
  static std::string protocol(const Stream& stream);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
  piccolo::detail::OwnedTasks tasks_;
};

// The first of `Tls::peer_names`, or empty.
std::string peer_name(const Stream& stream);

namespace detail {

// Whether the peer has shown a certificate that `Clients::members` would admit.
bool peer_is_member(const Stream& stream);

// While one exists, this thread's default OpenSSL has random numbers from `draws`.
class SimulatedRun {
 public:
  explicit SimulatedRun(Draws draws);
  ~SimulatedRun();
  SimulatedRun(const SimulatedRun&) = delete;
  SimulatedRun& operator=(const SimulatedRun&) = delete;

  static Identity identity_of(const std::vector<std::string>& names, bool is_client = false,
                              WallTime from = WallTime(), WallTime until = WallTime::max());
};

}  // namespace detail

// For a world's `build`: the identity of a host with these names and addresses, the first of which
// is its common name. All have one authority, never expire, and count as members. The keys are the
// same in every run, and not secret. simulated_certificate.hpp has other kinds.
//
// Until the run ends, OpenSSL's random numbers come from the seed, and servers send session tickets
// with which no client resumes, also for `asio::ssl` and other direct uses. So a seed repeats, with
// the same version and configuration of OpenSSL.
template <class Simulation>
Identity simulated(Simulation& sim, const std::vector<std::string>& names) {
  sim.template keep<detail::SimulatedRun>(sim.random().stream("tls"));
  return detail::SimulatedRun::identity_of(names);
}
template <class Simulation, class Name>
  requires std::is_constructible_v<std::string, const Name&>
Identity simulated(Simulation& sim, const Name& host) {
  return tls::simulated(sim, std::vector<std::string>{std::string(host)});
}

}  // namespace piccolo::tls
