#include "piccolo/core/network.hpp"

#include <optional>

#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace {

constexpr Duration attempt_delay = std::chrono::milliseconds(250);

// The concurrent attempts to connect to the addresses of one name.
struct Attempts {
  explicit Attempts(std::size_t count) : ended(count) {}

  Mailbox<bool> ended;
  std::optional<Stream> winner;
  std::size_t failed = 0;
  std::error_code error;
};

Task<void> attempt_connect(Network& network, Endpoint remote, Attempts& attempts) {
  auto stream = co_await network.connect(remote);
  if (stream && !attempts.winner) attempts.winner = std::move(*stream);
  if (!stream) ++attempts.failed;
  // A refusal says more than an address that this machine cannot reach.
  if (!stream && attempts.error != std::errc::connection_refused) attempts.error = stream.error();
  co_await attempts.ended.send(true);
}

Task<Result<Stream>> connect_by_name(Network& network, Clock* clock, std::string host, int port) {
  if (port < 1 || port > UINT16_MAX) co_return failure(std::errc::invalid_argument);
  const auto found = co_await network.resolve(std::move(host), static_cast<std::uint16_t>(port));
  if (!found) co_return failure(found.error());
  Fiber* const fiber = co_await this_fiber();
  Attempts attempts(found->size());
  Scope scope(fiber->executor());
  std::size_t started = 0;
  while (!attempts.winner && attempts.failed < found->size() && !fiber->cancel_requested()) {
    if (started < found->size())
      scope.spawn(attempt_connect(network, (*found)[started++], attempts));
    if (started < found->size() && clock != nullptr) {
      co_await with_timeout(*clock, attempt_delay, attempts.ended.receive());
    } else {
      co_await attempts.ended.receive();
    }
  }
  scope.cancel();
  co_await scope.join();
  if (attempts.winner) co_return std::move(*attempts.winner);
  if (fiber->gives_up()) co_return failure(std::errc::operation_canceled);
  co_return failure(attempts.error);
}

// Calls `bind` with the IPv6 wildcard, which includes IPv4, or with the IPv4 wildcard if the
// machine has no IPv6.
template <class Bind>
auto on_wildcard(std::int64_t port, const Bind& bind) -> decltype(bind(Endpoint())) {
  if (port < 0 || port > UINT16_MAX) return failure(std::errc::invalid_argument);
  const auto on = [&bind, port](Address::Family family) {
    return bind(Endpoint(Address::any(family), static_cast<std::uint16_t>(port)));
  };
  auto both = on(Address::Family::v6);
  if (both || (both.error() != std::errc::address_family_not_supported &&
               both.error() != std::errc::address_not_available)) {
    return both;
  }
  return on(Address::Family::v4);
}

}  // namespace

Result<Listener> Network::listen_on_wildcard(std::int64_t port) {
  return on_wildcard(port, [this](const Endpoint& local) { return listen(local); });
}

Result<DatagramSocket> Network::bind_datagram_to_wildcard(std::int64_t port) {
  return on_wildcard(port, [this](const Endpoint& local) { return bind_datagram(local); });
}

Task<Result<Stream>> Network::connect(std::string_view host, int port) {
  return connect_by_name(*this, attempt_clock_, std::string(host), port);
}

}  // namespace piccolo
