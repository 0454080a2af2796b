#include "monitoring/http_port.hpp"

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "monitoring/readiness.hpp"
#include "piccolo/core/detail/text_pages.hpp"
#include "piccolo/node/accept.hpp"

namespace piccolo::store {
namespace {

struct HttpPort {
  HttpPort(Env& env, Database& database, std::function<NodeStatus()> source)
      : readiness(env, database, source), status(std::move(source)) {}

  Readiness readiness;
  std::function<NodeStatus()> status;
  ConnectionTable connections;
};

using piccolo::detail::TextPage;

Task<TextPage> page_of_store(HttpPort& port, std::string_view path) {
  if (path == "/metrics") co_return TextPage(metrics_text(port.status()));
  if (path == "/livez") co_return TextPage("ok\n");
  if (path != "/readyz") {
    co_return TextPage("The paths are /livez, /readyz and /metrics.\n", "404 Not Found");
  }
  if (port.status().is_outvoted) {
    co_return TextPage("This member has diverged from the majority.\n", "503 Service Unavailable");
  }
  const std::string problem = co_await port.readiness.check();
  if (problem.empty()) co_return TextPage("ok\n");
  co_return TextPage(problem + "\n", "503 Service Unavailable");
}

Task<void> serve_http_client(Env& env, Stream stream, HttpPort& port) {
  Fiber* const fiber = co_await this_fiber();
  const ConnectionTable::Entry entry(port.connections, stream.remote_endpoint().address, *fiber);
  const piccolo::detail::TextPages pages = std::bind_front(&page_of_store, std::ref(port));
  co_await piccolo::detail::answer_http(env.clock, std::move(stream), pages);
}

}  // namespace

Task<void> serve_http(Env& env, Listener listener, Database& database,
                      std::function<NodeStatus()> status) {
  HttpPort port(env, database, std::move(status));
  std::function<Task<void>(Stream)> serve = [&env, &port](Stream stream) {
    return serve_http_client(env, std::move(stream), port);
  };
  co_await accept_forever(env, std::move(listener), piccolo::detail::http_connections_max,
                          port.connections, std::move(serve));
}

}  // namespace piccolo::store
