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
#include "piccolo/core/close_gracefully.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"
#include "piccolo/node/accept.hpp"

namespace piccolo::store {
namespace {

constexpr std::uint32_t http_connections_max = 16;
constexpr std::size_t http_head_bytes_max = std::size_t{8} << 10U;
constexpr Duration http_timeout =
    std::chrono::seconds(10);  // for the request, and for the response

struct HttpPort {
  HttpPort(Env& env, Database& database, std::function<NodeStatus()> source)
      : readiness(env, database, source), status(std::move(source)) {}

  Readiness readiness;
  std::function<NodeStatus()> status;
  ConnectionTable connections;
};

std::string http_response(std::string_view status, std::string_view body) {
  return fmt::format(
      "HTTP/1.1 {}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
      "Content-Length: {}\r\nAllow: GET, HEAD\r\nCache-Control: no-store\r\n"
      "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n{}",
      status, body.size(), body);
}

bool is_whole_head(std::string_view text) noexcept {
  return text.contains("\n\r\n") || text.contains("\n\n");
}

// Up to the empty line, the end of the stream or the limit.
Task<Result<std::string>> read_http_head(Stream& stream) {
  std::string head;
  std::array<char, 1024> buffer{};
  while (!is_whole_head(head) && head.size() < http_head_bytes_max) {
    const auto got = co_await stream.read_some(std::as_writable_bytes(std::span(buffer)));
    if (!got) co_return failure(got.error());
    if (*got == 0) break;
    head.append(buffer.data(), *got);
  }
  co_return head;
}

Task<std::string> answer_http(HttpPort& port, std::string_view head) {
  if (!is_whole_head(head) && head.size() >= http_head_bytes_max) {
    co_return http_response("431 Request Header Fields Too Large",
                            fmt::format("A request has at most {} bytes.\n", http_head_bytes_max));
  }
  const std::string_view line = head.substr(0, head.find('\n'));
  if (!is_whole_head(head) || !line.contains(" HTTP/1.")) {
    co_return http_response("400 Bad Request", "This port speaks HTTP/1.1, without TLS.\n");
  }
  if (!line.starts_with("GET ") && !line.starts_with("HEAD ")) {
    co_return http_response("405 Method Not Allowed", "Use GET or HEAD.\n");
  }
  const std::string_view target = line.substr(line.find(' ') + 1);
  const std::string_view path = target.substr(0, target.find_first_of(" ?"));
  if (path == "/metrics") co_return http_response("200 OK", metrics_text(port.status()));
  if (path == "/livez") co_return http_response("200 OK", "ok\n");
  if (path != "/readyz") {
    co_return http_response("404 Not Found", "The paths are /livez, /readyz and /metrics.\n");
  }
  if (port.status().is_outvoted) {
    co_return http_response("503 Service Unavailable",
                            "This member has diverged from the majority.\n");
  }
  const std::string problem = co_await port.readiness.check();
  if (problem.empty()) co_return http_response("200 OK", "ok\n");
  co_return http_response("503 Service Unavailable", problem + "\n");
}

Task<Result<void>> send_and_close(Clock& clock, Stream stream, std::string_view response) {
  const Result<void> sent = co_await write_all(stream, std::as_bytes(std::span(response)));
  if (!sent) co_return sent;
  co_return co_await close_gracefully(clock, std::move(stream), http_timeout);
}

Task<void> serve_http_client(Env& env, Stream stream, HttpPort& port) {
  Fiber* const fiber = co_await this_fiber();
  const ConnectionTable::Entry entry(port.connections, stream.remote_endpoint().address, *fiber);
  const auto head = co_await with_timeout(env.clock, http_timeout, read_http_head(stream));
  if (!head || head->empty()) co_return;
  std::string response = co_await answer_http(port, *head);
  if (head->starts_with("HEAD ")) response.resize(response.find("\r\n\r\n") + 4);
  co_await with_timeout(env.clock, http_timeout,
                        send_and_close(env.clock, std::move(stream), response));
}

}  // namespace

Task<void> serve_http(Env& env, Listener listener, Database& database,
                      std::function<NodeStatus()> status) {
  HttpPort port(env, database, std::move(status));
  std::function<Task<void>(Stream)> serve = [&env, &port](Stream stream) {
    return serve_http_client(env, std::move(stream), port);
  };
  co_await accept_forever(env, std::move(listener), http_connections_max, port.connections,
                          std::move(serve));
}

}  // namespace piccolo::store
