#include "piccolo/tls/tls.hpp"

#include <openssl/x509v3.h>

#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include "identity.hpp"
#include "piccolo/core/offload.hpp"
#include "piccolo/core/reload_signal.hpp"
#include "piccolo/tls/detail/channel.hpp"
#include "piccolo/tls/detail/negotiation.hpp"

namespace piccolo::tls {
namespace {

Tls& owner_of_wrap(const std::weak_ptr<Tls*>& self) {
  if (const auto alive = self.lock()) return **alive;
  throw std::logic_error("a `Tls` must outlive its acceptors and connectors; declare it first");
}

bool need_certificates(Clients clients) noexcept {
  return clients != Clients::nobody && clients != Clients::anyone;
}

bool can_serve(const detail::Context& context) noexcept {
  X509* const own = SSL_CTX_get0_certificate(context.handle.get());
  return own != nullptr && X509_check_purpose(own, X509_PURPOSE_SSL_SERVER, 0) == 1;
}

Task<void> keep_replacing(Env& env, Tls& tls, ReloadSignal reloads,
                          std::function<Identity()> read) {
  for (;;) {
    const Result<void> signaled = co_await reloads.wait();
    if (!signaled) co_return;
    std::expected<void, std::string> replaced;
    try {
      const Result<Identity> identity = co_await offload(env, read);
      if (!identity) co_return;
      replaced = tls.replace(*identity);
    } catch (const std::runtime_error& error) {
      replaced = std::unexpected(error.what());
    }
    if (replaced) {
      env.log.info("Reloaded the certificates");
    } else {
      env.log.error("Keeping the old certificates: {}", replaced.error());
    }
  }
}

}  // namespace

struct Tls::Impl {
  Task<Result<Stream>> secure(Stream stream, detail::Demand demand) {
    if (!stream.is_open()) co_return failure(std::errc::bad_file_descriptor);
    demand.options = &options;
    co_return co_await detail::Channel::secure(env, std::move(stream), context->handle.get(),
                                               std::move(demand), channels);
  }

  std::shared_ptr<Tls*> self;
  Env& env;
  Clients clients = Clients::nobody;
  Options options = {};
  std::shared_ptr<detail::Context> context = nullptr;
  detail::Channel::Owner channels{
      env, {.timeout = options.close_timeout, .linger = options.linger}, options.closing_max};
  bool has_served = false;
  bool has_peers = false;  // a peer set connects with it
};

Tls::Tls(Env& env, const Identity& identity, Clients clients)
    : Tls(env, identity, clients, Options()) {}

Tls::Tls(Env& env, const Identity& identity, Clients clients, Options options)
    : impl_(new Impl{std::make_shared<Tls*>(this), env, clients, std::move(options)}),
      tasks_(env.log, "tls::Tls") {
  if (const auto used = replace(identity); !used) throw std::runtime_error(used.error());
  const detail::OwnErrorQueue errors;
  const detail::Owned<SSL, SSL_free> trial(SSL_new(impl_->context->handle.get()));
  if (!trial) throw std::bad_alloc();
  const auto applied = detail::apply_options(trial.get(), impl_->options);
  if (!applied) throw std::invalid_argument(applied.error());
}

Tls::~Tls() = default;

std::expected<void, std::string> Tls::replace(const Identity& identity) {
  if (need_certificates(impl_->clients) && identity.authority.empty())
    return std::unexpected("client certificates need an authority; give the TLS identity one");
  const WallTime now = impl_->env.clock.wall_now();
  auto context =
      identity.cache != nullptr ? identity.cache(identity, now) : detail::context_of(identity, now);
  if (!context) return std::unexpected(context.error());
  if (impl_->has_served && can_serve(*impl_->context) && !can_serve(**context))
    return std::unexpected(identity.certificate_name +
                           ": a server cannot use it; create one with `piccolo certs HOST`");
  const bool is_member =
      impl_->clients == Clients::members || (impl_->has_peers && impl_->has_served);
  if (is_member && impl_->context != nullptr) {
    const detail::ContextFiles names{
        {identity.authority_name, {}}, {identity.certificate_name, {}}, {}};
    if (auto checked = detail::check_renewal(*impl_->context, **context, names, now); !checked)
      return checked;
  }
  impl_->context = *std::move(context);
  return {};
}

Task<Result<Stream>> Tls::connect(Stream stream, std::string host) {
  if (host.empty()) throw std::invalid_argument("Tls::connect needs the host that it must verify");
  detail::Demand demand;
  demand.host = std::move(host);
  return tasks_.own(impl_->secure(std::move(stream), std::move(demand)));
}

Task<Result<Stream>> Tls::accept(Stream stream) {
  if (SSL_CTX_get0_certificate(impl_->context->handle.get()) == nullptr)
    throw std::invalid_argument("a TLS server needs an identity with a certificate and its key");
  if (impl_->clients == Clients::nobody) {
    throw std::invalid_argument(
        "a `Tls` that accepts connections must say who may connect; pass `tls::Clients::members`, "
        "`certified` or `anyone` as the third argument of its constructor");
  }
  impl_->has_served = true;
  detail::Demand demand;
  demand.certificate = need_certificates(impl_->clients);
  if (impl_->clients == Clients::members) demand.peer = detail::Expected::member;
  return tasks_.own(impl_->secure(std::move(stream), std::move(demand)));
}

// Both report misuse at once, and not for each connection.
Tls::Wrap Tls::connector(std::string host) {
  static_cast<void>(connect(Stream(), host));
  return [self = std::weak_ptr(impl_->self), host = std::move(host)](Stream stream) {
    return owner_of_wrap(self).connect(std::move(stream), host);
  };
}

Tls::Wrap Tls::acceptor() {
  static_cast<void>(accept(Stream()));
  return [self = std::weak_ptr(impl_->self)](Stream stream) {
    return owner_of_wrap(self).accept(std::move(stream));
  };
}

std::function<Task<Result<Stream>>(Stream, std::string)> Tls::peer_connector() {
  impl_->has_peers = true;
  return [self = std::weak_ptr(impl_->self)](Stream stream, std::string host) {
    return owner_of_wrap(self).connect(std::move(stream), std::move(host));
  };
}

Task<void> Tls::replace_on_reload(std::function<Identity()> read) {
  if (!read)
    throw std::invalid_argument("Tls::replace_on_reload needs a function that reads the identity");
  return tasks_.own(keep_replacing(impl_->env, *this, ReloadSignal(impl_->env), std::move(read)));
}

Task<Result<void>> Tls::flush() { return tasks_.own(impl_->channels.streams->flush()); }

std::vector<std::string> Tls::peer_names(const Stream& stream) {
  const auto* const channel = dynamic_cast<const detail::Channel*>(stream.backend());
  return channel != nullptr ? channel->session().peer_names() : std::vector<std::string>();
}

std::string Tls::protocol(const Stream& stream) {
  const auto* const channel = dynamic_cast<const detail::Channel*>(stream.backend());
  return channel != nullptr ? channel->session().protocol() : std::string();
}

bool detail::peer_is_member(const Stream& stream) {
  const auto* const channel = dynamic_cast<const detail::Channel*>(stream.backend());
  return channel != nullptr && channel->session().peer_is_member();
}

std::string peer_name(const Stream& stream) {
  std::vector<std::string> names = Tls::peer_names(stream);
  return names.empty() ? std::string() : std::move(names.front());
}

}  // namespace piccolo::tls
