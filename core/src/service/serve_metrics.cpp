// The HTTP port of a node's metrics and health probes.

#include <cstddef>
#include <list>
#include <utility>

#include "piccolo/core/detail/text_pages.hpp"
#include "piccolo/core/readiness.hpp"
#include "piccolo/core/serve_connections.hpp"

namespace piccolo {
namespace {

// A new connection beyond this number ends the oldest one, so idle ones cannot lock out a probe.
constexpr std::size_t monitoring_clients_max = 64;

class MonitoringPort {
 public:
  MonitoringPort(Env& env, const std::function<void(MetricsWriter&)>& write,
                 const std::function<bool()>& is_ready) noexcept
      : env_(env), write_(write), is_ready_(is_ready) {}

  Task<void> serve(Stream stream) {
    Fiber* const fiber = co_await this_fiber();
    const Client client(*this, *fiber);
    const detail::TextPages pages = std::bind_front(&MonitoringPort::page, this);
    co_await detail::answer_http(env_.clock, std::move(stream), pages);
  }

 private:
  // Lists a connection for as long as it exists, or until a newer one has displaced it.
  class Client {
   public:
    Client(MonitoringPort& port, Fiber& fiber) : clients_(port.clients_), fiber_(fiber) {
      clients_.push_back(&fiber);
      if (clients_.size() <= monitoring_clients_max) return;
      clients_.front()->request_cancel();
      clients_.pop_front();
    }
    ~Client() { clients_.remove(&fiber_); }
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

   private:
    std::list<Fiber*>& clients_;
    Fiber& fiber_;
  };

  Task<detail::TextPage> page(std::string_view path) const {
    if (path == "/livez") co_return detail::TextPage("ok\n");
    if (path == "/readyz") {
      if (!env_.executor.is_stopping() && (!is_ready_ || is_ready_()))
        co_return detail::TextPage("ok\n");
      co_return detail::TextPage("not ready\n", "503 Service Unavailable");
    }
    if (path != "/metrics")
      co_return detail::TextPage("The paths are /livez, /readyz and /metrics.\n", "404 Not Found");
    MetricsWriter metrics;
    write_(metrics);
    co_return detail::TextPage(metrics.text());
  }

  Env& env_;
  const std::function<void(MetricsWriter&)>& write_;
  const std::function<bool()>& is_ready_;
  std::list<Fiber*> clients_;  // oldest first
};

}  // namespace

Task<void> serve_metrics(Env& env, Endpoint local, std::function<void(MetricsWriter&)> write,
                         std::function<bool()> is_ready) {
  MonitoringPort port(env, write, is_ready);
  const std::function<Task<void>(Stream)> serve = std::bind_front(&MonitoringPort::serve, &port);
  // Displaced connections count until their tasks have ended.
  co_await serve_connections(env, local, serve, 4 * monitoring_clients_max);
}

Task<void> serve_metrics(Env& env, Endpoint local, std::function<void(MetricsWriter&)> write) {
  return serve_metrics(env, local, std::move(write), nullptr);
}

}  // namespace piccolo
