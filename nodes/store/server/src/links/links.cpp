// The released class `store::Links` passes each call on to `consensus::Links`.

#include "piccolo/node/store/links.hpp"

#include <utility>

#include "links/link_security.hpp"

namespace piccolo::store {
namespace {

consensus::LinkOptions consensus_options(const LinkOptions& options) {
  consensus::LinkOptions same;
  same.timing = options.timing;
  same.progress_interval = options.progress_interval;
  same.frame_bytes = options.frame_bytes;
  same.queue_bytes = options.queue_bytes;
  same.forwards = options.forwards;
  same.forward_bytes = options.forward_bytes;
  same.connections = options.connections;
  same.versions = options.versions;
  same.security = link_security(options.tls);
  return same;
}

}  // namespace

consensus::LinkSecurity link_security(Tls* tls) {
  consensus::LinkSecurity security;
  security.is_tls_error = &is_tls_error;
  if (tls == nullptr) return security;
  security.connect = [tls](Stream stream, std::string host) {
    return tls->connect(std::move(stream), std::move(host), TlsPeer::member);
  };
  security.accept = [tls](Stream stream) { return tls->accept_member(std::move(stream)); };
  security.is_optional = tls->config().members == TlsUse::optional;
  return security;
}

LinkOptions::LinkOptions() : timing(consensus::LinkOptions().timing) {}

class Links::Impl : public consensus::Links {
 public:
  using consensus::Links::Links;
};

Links::Links(Env& env, LinkHandler& handler, Hello hello, LinkOptions options)
    : impl_(std::make_unique<Impl>(env, handler, std::move(hello), consensus_options(options))) {}
Links::~Links() = default;

Task<void> Links::run(Listener listener) { return impl_->run(std::move(listener)); }

void Links::set_members(const std::vector<HostPort>& addresses) { impl_->set_members(addresses); }

std::vector<MemberStatus> Links::members() const { return impl_->members(); }

const Hello* Links::hello_of(raft::ServerId server) const { return impl_->hello_of(server); }

void Links::set_hello(Hello hello) { impl_->set_hello(std::move(hello)); }

bool Links::send(const raft::Message& message) { return impl_->send(message); }

bool Links::send_back(const raft::Message& message) { return impl_->send_back(message); }

Task<Result<void>> Links::deliver(raft::ServerId to, raft::Position last_included,
                                  std::uint64_t offset, std::string_view data) {
  return impl_->deliver(to, last_included, offset, data);
}

Task<ForwardResult> Links::forward(raft::ServerId to, bool writes, std::string_view requests,
                                   std::uint32_t count, std::uint8_t resp_version) {
  return impl_->forward(to, writes, requests, count, resp_version);
}

Task<ForwardResult> Links::forward_writes(raft::ServerId to, std::string_view requests,
                                          std::uint32_t count, std::uint8_t resp_version,
                                          Duration lifetime) {
  return impl_->forward_writes(to, requests, count, resp_version, lifetime);
}

TimePoint Links::now() noexcept { return impl_->now(); }

}  // namespace piccolo::store
