#include "support.hpp"

#include <stdexcept>

#include "piccolo/tls/detail/certificates.hpp"

namespace piccolo::service_test {
namespace {

using tls::detail::CertificateRole;

tls::Identity signed_by(const std::string& authority, const std::string& key, CertificateRole role,
                        const std::string& name, WallTime until) {
  tls::Identity identity;
  identity.authority = authority;
  identity.key = tls::detail::create_key().value();
  identity.certificate =
      tls::detail::create_certificate(
          {role, {name}, WallTime(), until, {"", identity.key}, {"", authority}, {"", key}})
          .value();
  return identity;
}

}  // namespace

void Watched::write(LogLevel level, std::string_view line) {
  text.append(log_level_name(level)).append(": ").append(line).append("\n");
  written_.notify();
}

Task<void> Watched::until_logged(std::string words) {
  while (!text.contains(words)) {
    const auto waited = co_await written_.wait();
    if (!waited) throw std::runtime_error("`" + words + "` is not in the log:\n" + text);
  }
}

Task<Result<void>> Flag::wait() {
  Result<void> waited;
  while (waited && !is_set) waited = co_await changed.wait();
  co_return waited;
}

ServeOptions serving_with(std::optional<Duration> grace, tls::Tls::Wrap wrap) {
  ServeOptions options;
  options.grace = grace;
  options.wrap = std::move(wrap);
  return options;
}

Listener any_port(Env& env) { return conformance::listen_or_throw(env, conformance::loopback(0)); }

Task<void> cancel_and_join(Scope& scope) {
  scope.cancel();
  co_await scope.join();
}

Authority::Authority() {
  const tls::Identity own = signed_by("", "", CertificateRole::authority, "ca", WallTime::max());
  certificate_ = own.certificate;
  key_ = own.key;
}

tls::Identity Authority::member(const std::string& host, WallTime until) const {
  return signed_by(certificate_, key_, CertificateRole::member, host, until);
}

tls::Identity Authority::client(const std::string& name) const {
  return signed_by(certificate_, key_, CertificateRole::client, name, WallTime::max());
}

tls::Identity Authority::anonymous() const {
  tls::Identity identity;
  identity.authority = certificate_;
  return identity;
}

}  // namespace piccolo::service_test
