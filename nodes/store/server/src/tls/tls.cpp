#include "piccolo/node/store/tls.hpp"

#include <chrono>
#include <map>
#include <string_view>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/node/store/certificates.hpp"
#include "piccolo/tls/detail/channel.hpp"
#include "piccolo/tls/detail/context.hpp"

namespace piccolo::store {
namespace ssl {

using tls::detail::Channel;
using tls::detail::Context;
using tls::detail::Demand;
using tls::detail::Expected;

// The contents of the files; empty for those that are not configured.
struct Files {
  std::string authority;
  std::string certificate;
  std::string key;

  bool operator==(const Files&) const = default;
};

namespace {

// After these limits, the kernel still sends the rest, as without TLS. The descriptors are among
// those that a member reserves.
constexpr piccolo::detail::CloseTimes close_times{.timeout = std::chrono::seconds(10),
                                                  .linger = std::chrono::milliseconds(500)};
constexpr std::size_t closing_max = 32;
constexpr Duration watch_interval = std::chrono::seconds(1);
constexpr Duration expiry_notice = std::chrono::days(30);
constexpr Duration expiry_warning_interval = std::chrono::days(1);

std::expected<Files, std::string> read_files(const TlsConfig& config) {
  if (!config.platform) return std::unexpected("TLS cannot read its files; set `tls.platform`");
  Files files;
  for (const auto& [path, text] :
       {std::pair(&config.authority, &files.authority),
        std::pair(&config.certificate, &files.certificate), std::pair(&config.key, &files.key)}) {
    if (path->empty()) continue;
    auto content = config.platform->read(*path);
    if (!content) return std::unexpected(content.error());
    *text = *std::move(content);
  }
  return files;
}

std::expected<Context, std::string> context_of(const TlsConfig& config, const Files& files,
                                               WallTime now) {
  const tls::detail::ContextFiles named{{config.authority, files.authority},
                                        {config.certificate, files.certificate},
                                        {config.key, files.key}};
  auto context = create_context(named, config.platform->library(), now);
  if (!context || config.members == TlsUse::off || config.certificate.empty()) return context;
  const auto checked = check_as_member(*context, named, config.platform->library(), now);
  if (!checked) return std::unexpected(checked.error());
  return context;
}

}  // namespace

// One of the two ports of a node.
struct Entrance {
  std::string_view role;
  TlsUse use = TlsUse::off;
  Demand demand{};
  std::string_view reply_without_tls{};
  // One for each cause, so that a port scan does not hide an expired certificate.
  std::map<int, RareLine> refusals{};
};

}  // namespace ssl

class Tls::Impl {
 public:
  Impl(Env& env, TlsConfig how) : config(std::move(how)), env_(env) {
    members.role = "member";
    members.use = config.members;
    members.demand.peer = ssl::Expected::member;
    clients.role = "client";
    clients.use = config.clients;
    clients.demand.certificate = config.client_certificates;
    clients.reply_without_tls =
        "-ERR this port requires TLS; connect with --tls --cacert FILE, or with rediss://\r\n";
  }

  std::expected<void, std::string> use(const std::expected<ssl::Files, std::string>& files);
  std::optional<WallTime> certificate_expiry() const {
    return context_.handle && !config.certificate.empty() ? std::optional(context_.valid_until)
                                                          : std::nullopt;
  }
  Task<void> watch_files();
  void warn_of_other_host() const;
  Task<Result<Stream>> connect(Stream stream, ssl::Demand demand) {
    return ssl::Channel::secure(env_, std::move(stream), context_.handle.get(), std::move(demand),
                                channels_);
  }
  Task<Result<Stream>> accept(Stream stream, ssl::Entrance* entrance);

  const TlsConfig config;
  ssl::Entrance members;
  ssl::Entrance clients;
  std::string own_host;  // empty: unknown

 private:
  void reload(const std::expected<ssl::Files, std::string>& files);
  void warn_of_validity();

  Env& env_;
  ssl::Files files_;  // in use
  ssl::Context context_;
  std::string problem_;  // with the files that are there now
  TimePoint next_warning_;
  ssl::Channel::Owner channels_{env_, ssl::close_times, ssl::closing_max};
};

std::expected<void, std::string> Tls::Impl::use(
    const std::expected<ssl::Files, std::string>& files) {
  if (!files) return std::unexpected(files.error());
  auto context = ssl::context_of(config, *files, env_.clock.wall_now());
  if (!context) return std::unexpected(context.error());
  const bool replaces = context_.handle != nullptr;
  if (replaces && env_.clock.wall_now() < context->valid_from) {
    return std::unexpected(config.certificate + ": not valid yet; check the clocks");
  }
  context_ = *std::move(context);
  files_ = *files;
  return {};
}

void Tls::Impl::reload(const std::expected<ssl::Files, std::string>& files) {
  if (files == files_) return problem_.clear();
  const auto used = use(files);
  if (used) {
    const std::string date = date_of(context_.valid_until);
    env_.log.info("Reloaded the TLS files; the certificate is valid until {}", date);
    warn_of_other_host();
    next_warning_ = TimePoint();
    problem_.clear();
  } else if (std::exchange(problem_, used.error()) != used.error()) {
    env_.log.error("The previous TLS files stay in use: {}", problem_);
  }
}

void Tls::Impl::warn_of_other_host() const {
  X509* const certificate =
      context_.handle ? SSL_CTX_get0_certificate(context_.handle.get()) : nullptr;
  if (own_host.empty() || certificate == nullptr || tls::detail::is_for_host(certificate, own_host))
    return;
  env_.log.warn(
      "The certificate {} is not for {}, so the other members will refuse new connections. Install "
      "this member's certificate",
      config.certificate, own_host);
}

void Tls::Impl::warn_of_validity() {
  if (env_.clock.now() < next_warning_) return;
  const WallTime now = env_.clock.wall_now();
  if (now < context_.valid_from) {
    const std::string date = date_of(context_.valid_from);
    env_.log.warn("The certificate {} is not valid before {}; check the clock of this machine",
                  config.certificate, date);
  } else if (now >= context_.valid_until - ssl::expiry_notice) {
    const std::string date = date_of(context_.valid_until);
    env_.log.warn("The certificate {} {} on {}; renew it with `piccolo certs --renew`",
                  config.certificate, now < context_.valid_until ? "expires" : "expired", date);
  } else {
    return;
  }
  next_warning_ = saturating_add(env_.clock.now(), ssl::expiry_warning_interval);
}

Task<void> Tls::Impl::watch_files() {
  std::expected<ssl::Files, std::string> before = files_;
  for (;;) {
    warn_of_validity();
    const auto slept = co_await env_.clock.sleep_for(ssl::watch_interval);
    if (!slept) co_return;
    auto files = ssl::read_files(config);
    // Files that are still being copied differ from one look to the next.
    if (files == before) reload(files);
    before = std::move(files);
  }
}

Task<Result<Stream>> Tls::Impl::accept(Stream stream, ssl::Entrance* entrance) {
  if (entrance->use == TlsUse::off) co_return stream;
  const Endpoint from = stream.remote_endpoint();
  auto channel = std::make_unique<ssl::Channel>(env_, std::move(stream));
  const Result<bool> is_tls = co_await channel->peer_begins_tls();
  if (!is_tls) co_return failure(is_tls.error());
  Result<void> done;
  if (*is_tls) {
    done = co_await channel->handshake(context_.handle.get(), entrance->demand);
  } else if (entrance->use == TlsUse::required) {
    done = failure(make_error_code(TlsError::not_tls));
  }
  if (done) co_return ssl::Channel::open(std::move(channel), channels_);
  if (!is_tls_error(done.error())) co_return failure(done.error());
  RareLine& line =
      entrance->refusals.try_emplace(done.error().value(), LogLevel::warn).first->second;
  const LogLevel level = line.count(env_.clock.now());
  env_.log.log(level, "Refused [{}] as a {}: {} (refused for this reason so far: {})", from,
               entrance->role, in_words(done.error()), line.times());
  const std::string_view reply = *is_tls ? std::string_view() : entrance->reply_without_tls;
  co_await channel->refuse(reply, channels_);
  co_return failure(done.error());
}

// The released enums are those of piccolo::tls under other names.
static_assert(std::to_underlying(TlsError::own_refused) ==
              std::to_underlying(tls::Error::own_refused));
static_assert(std::to_underlying(TlsPeer::named_or_member) ==
              std::to_underlying(ssl::Expected::named_or_member));

std::error_code make_error_code(TlsError error) noexcept { return static_cast<tls::Error>(error); }

bool is_tls_error(const std::error_code& code) noexcept { return tls::is_tls_error(code); }

Tls::Tls(Env& env, TlsConfig config) : impl_(std::make_unique<Impl>(env, std::move(config))) {}
Tls::~Tls() = default;

const TlsConfig& Tls::config() const noexcept { return impl_->config; }

std::expected<void, std::string> Tls::load() { return impl_->use(ssl::read_files(impl_->config)); }

void Tls::expect_host(std::string host) {
  impl_->own_host = std::move(host);
  impl_->warn_of_other_host();
}

std::optional<WallTime> Tls::certificate_expiry() const { return impl_->certificate_expiry(); }

Task<void> Tls::watch_files() { return impl_->watch_files(); }

Task<Result<Stream>> Tls::connect(Stream stream, std::string host, TlsPeer peer) {
  PICCOLO_ASSERT(!host.empty(), "a server is verified by its host");
  ssl::Demand demand;
  demand.peer = static_cast<ssl::Expected>(peer);
  demand.host = std::move(host);
  return impl_->connect(std::move(stream), std::move(demand));
}

Task<Result<Stream>> Tls::accept_member(Stream stream) {
  return impl_->accept(std::move(stream), &impl_->members);
}

Task<Result<Stream>> Tls::accept_client(Stream stream) {
  return impl_->accept(std::move(stream), &impl_->clients);
}

}  // namespace piccolo::store
