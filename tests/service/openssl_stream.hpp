#pragma once

// OpenSSL's own client and server on a blocking socket, with its defaults. They are streams, so
// that the same test code runs on them, but each needs a thread to itself.

#include <arpa/inet.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <stdexcept>

#include "piccolo/tls/detail/pem.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::service_test {

class OpensslStream final : public StreamBackend {
 public:
  // It always connects, also if it is the server of TLS.
  OpensslStream(std::uint16_t port, const tls::Identity& identity, bool is_server)
      : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    const tls::detail::Owned<SSL_CTX, SSL_CTX_free> context(SSL_CTX_new(TLS_method()));
    const auto certificates = tls::detail::read_certificates({"", identity.certificate}, nullptr);
    SSL_CTX_use_certificate(context.get(), certificates->front().get());
    SSL_CTX_use_PrivateKey(context.get(),
                           tls::detail::read_key({"", identity.key}, nullptr, nullptr)->get());
    ssl_.reset(SSL_new(context.get()));
    SSL_set_fd(ssl_.get(), socket_);
    if (::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
        (is_server ? SSL_accept : SSL_connect)(ssl_.get()) != 1)
      throw std::runtime_error("OpenSSL's handshake failed: " + tls::detail::take_error());
  }

 private:
  // An end without close_notify is an error.
  void start_read() override {
    std::size_t got = 0;
    const bool is_read =
        SSL_read_ex(ssl_.get(), reading()->buffer().data(), reading()->buffer().size(), &got) == 1;
    const bool is_well = is_read || SSL_get_error(ssl_.get(), 0) == SSL_ERROR_ZERO_RETURN;
    complete_read(is_well ? Result<std::size_t>(got) : failure(std::errc::connection_reset));
  }
  void start_write() override {
    std::size_t taken = 0;
    const bool is_well =
        SSL_write_ex(ssl_.get(), writing()->data().data(), writing()->data().size(), &taken) == 1;
    complete_write(is_well ? Result<std::size_t>(taken) : failure(std::errc::broken_pipe));
  }
  Result<void> shutdown_send() noexcept override {
    if ((SSL_get_shutdown(ssl_.get()) & SSL_SENT_SHUTDOWN) == 0) SSL_shutdown(ssl_.get());
    ::shutdown(socket_, SHUT_WR);
    return {};
  }
  // Waits for the peer's end, as SSL_shutdown(3) advises.
  void release() noexcept override {
    static_cast<void>(shutdown_send());
    std::array<char, 4096> ignored{};
    while (::read(socket_, ignored.data(), ignored.size()) > 0) {
    }
    ::close(socket_);
  }
  Result<void> set_keep_alive(const KeepAlive& /*how*/) noexcept override {
    return failure(std::errc::not_supported);
  }
  Endpoint local_endpoint() const noexcept override { return {}; }
  Endpoint remote_endpoint() const noexcept override { return {}; }

  int socket_;
  tls::detail::Owned<SSL, SSL_free> ssl_;
};

}  // namespace piccolo::service_test
